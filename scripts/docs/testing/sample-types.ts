export interface SampleTypes {
  readonly order: {
    readonly state: 'open' | 'paid';
    readonly lines: readonly ({ readonly count: number } | { readonly weight: number | null })[];
    /** By country. */
    readonly taxes?: Readonly<Record<string, { readonly rate?: number }>>;
  };
}
