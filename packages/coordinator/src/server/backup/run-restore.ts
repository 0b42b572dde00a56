export function runRestore(): Promise<void> {
  return Promise.reject(new Error('This command is not available yet'))
}
