// The content of a document, as raw text. The renderers escape and shorten it, and leave out what is empty.
import type { Validity } from '../../core/verdict/verdict.ts';
import type { Explanation } from '../explanation/explanation.ts';
import type { Table } from '../table.ts';

export type Lines = readonly string[];

export type Element = (
  | { readonly kind: 'gap' }
  | { readonly kind: 'heading'; readonly text: string; readonly valid?: Validity }
  | { readonly kind: 'paragraph'; readonly text: string }
  /** Statements that each keep a line of their own, so that they can be searched for. */
  | { readonly kind: 'list'; readonly items: Lines }
  | { readonly kind: 'row'; readonly label: string; readonly text: string; readonly log?: Lines }
  /** A command or a path. It is never wrapped, so that it can be copied. */
  | { readonly kind: 'literal'; readonly label: string; readonly text: string }
  /** Lines whose alignment matters. Unlike other text, they must be escaped for the terminal already. */
  | { readonly kind: 'preformatted'; readonly lines: Lines }
  | { readonly kind: 'table'; readonly table: Table<unknown>; readonly wraps: boolean }
  | { readonly kind: 'explanation'; readonly explanation: Explanation | null }
  /** A numbered part, such as one bug. */
  | {
      readonly kind: 'item';
      readonly number: number;
      readonly text: string;
      readonly elements: readonly Element[];
    }
  /** A part that Markdown shows only on request. */
  | { readonly kind: 'fold'; readonly text: string; readonly elements: readonly Element[] }
) & { readonly only?: 'terminal' | 'markdown' };

export const gap: Element = { kind: 'gap' };

export function row(label: string, text = '', log: Lines = []): Element {
  return { kind: 'row', label, text, log };
}

export function list(items: Lines): Element {
  return { kind: 'list', items: items.filter((item) => item !== '') };
}

export function command(label: string, text: string | null | undefined): Element {
  return { kind: 'literal', label, text: text ?? '' };
}

/** Markdown leaves it out, because the reader of a comment does not have the files. */
export function path(label: string, text: string | null | undefined): Element {
  return { ...command(label, text), only: 'terminal' };
}

export function table<Row>(content: Table<Row>, { wraps = true } = {}): Element {
  return { kind: 'table', table: content as Table<unknown>, wraps };
}

/** Selects the elements of one form that have something to show. */
export function selectElements(
  elements: readonly Element[],
  form: 'terminal' | 'markdown',
): Element[] {
  const isEmpty = (element: Element): boolean => 'text' in element && element.text === '';
  return elements.filter((element) => (element.only ?? form) === form && !isEmpty(element));
}
