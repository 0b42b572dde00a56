export const webhookUrlRule = 'a URL that begins with http:// or https://, with %20 for each space'

export function isWebhookUrl(text: string): boolean {
  return /^https?:\/\/[^\s/]\S*$/i.test(text) && URL.canParse(text)
}
