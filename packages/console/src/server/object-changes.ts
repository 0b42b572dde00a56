// Tells the open folder that objects have changed.

export const objectChanges = new EventTarget()

export function announceChange(): void {
  objectChanges.dispatchEvent(new Event('change'))
}
