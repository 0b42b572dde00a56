// Separate from the code that uses them, so that the help text needs no library.

/** The largest width and height that can be requested, in pixels. */
export const resizeSideMax = 2_000
export const defaultSizes: readonly number[] = [50, 100, 150, 200, 300, 400, 600, 800, 1000, 1200, 1600, 2000]
