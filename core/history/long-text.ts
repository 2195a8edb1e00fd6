/**
 * The start of a text that stands for a number. It begins with a letter, so that what is left of it cannot
 * pass for another number. The number is a word of its own, by which stories find the value in files and
 * messages.
 */
export const longTextHeader = /v-(\d{1,15})-/;

/** Whether a value is such a text. It needs no escaping, and is recognized with or without quotes. */
export function isLongText(value: unknown): value is string {
  return typeof value === 'string' && longTextHeader.exec(value)?.index === 0;
}
