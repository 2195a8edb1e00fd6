export function escapeNonAscii(): {
  readonly name: string;
  readonly generateBundle: (
    options: unknown,
    bundle: Readonly<Record<string, { readonly fileName: string; code: string }>>,
  ) => void;
};
