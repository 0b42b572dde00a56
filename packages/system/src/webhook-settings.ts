export const webhookUrlRule = 'a URL that begins with http:// or https://, with %20 for each space'

export function isWebhookUrl(text: string): boolean {
  return /^https?:\/\/[^\s/]\S*$/i.test(text) && URL.canParse(text)
}

export const authorizationRule = 'one line of ASCII with the value of the header, such as `Bearer TOKEN`'

export function isAuthorization(text: string): boolean {
  return /^[!-~][ -~]{0,4095}$/.test(text) && !/^authorization:/i.test(text)
}

export const alertFormats = ['json', 'gotify', 'google-chat'] as const

export type AlertFormat = (typeof alertFormats)[number]
