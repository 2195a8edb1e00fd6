export function defineReplacement<Rest extends unknown[]>(
  name: string,
  replace: (text: string, ...rest: Rest) => string,
): (text: string, ...rest: Rest) => string;
export function verifyReplacements(): void;
