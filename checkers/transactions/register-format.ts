import { formatValue } from '../models/value.ts';
import { describeTransaction, type Link } from './evidence.ts';
import { keyName, listMicroOperations, formatKey } from './list-explainer.ts';
import type { FaultyRead } from './register-reads.ts';
import { type Registers, initial } from './registers.ts';
import { micro } from './transaction.ts';

/** The micro-operations shown of a transaction. */
const maxShownOperations = 12;

/** Formats a transaction's operations: `write x 3, read y 1`. */
export function registerLabel(registers: Registers, transaction: number): string {
  const { transactions, valueOf } = registers;
  const all = listMicroOperations(transactions, transaction);
  const words = all.slice(0, maxShownOperations).map((each) => {
    const verb = transactions.microKind[each] === micro.read ? 'read' : 'write';
    const value = formatValue(valueOf(transactions.microValue[each] ?? initial));
    return `${verb} ${keyName(transactions, each)} ${value}`;
  });
  const more = all.length - words.length;
  return more > 0 ? `${words.join(', ')} and ${more} more` : words.join(', ');
}

/** Formats the key with the given index for a message. */
export function formatRegisterKey({ transactions }: Registers, key: number): string {
  return formatKey(transactions.keys[key] ?? null);
}

/** Explains a wr dependency: `T1 wrote 3 to x, and T2 read it`. */
export function explainWr(registers: Registers, { from, to, names: [one, other] }: Link) {
  const { transactions, writer, valueOf } = registers;
  for (const each of listMicroOperations(transactions, to)) {
    const version = transactions.microValue[each] ?? initial;
    if (transactions.microKind[each] !== micro.read || writer[version] !== from) continue;
    return `${one} wrote ${formatValue(valueOf(version))} to ${keyName(transactions, each)}, and ${other} read it`;
  }
  throw new Error(
    'expected a read of what the other transaction wrote, found none; this is a bug in dtest',
  );
}

/** Describes a faulty read in a sentence. */
export function describeFaultyRead(registers: Registers, faulty: FaultyRead): string {
  const { fault, transaction, key, version, expected } = faulty;
  const value = (of: number): string => formatValue(registers.valueOf(of));
  const reader = describeTransaction(registers.transactions, transaction);
  const read = `${reader} read ${formatRegisterKey(registers, key)} as ${value(version)}`;
  const writer = (): string =>
    describeTransaction(registers.transactions, registers.writer[version] ?? 0);
  switch (fault) {
    case 'garbage-read':
      return `${read}, which was never written`;
    case 'G1a':
      return `${read}, but ${writer()}, which wrote that, had failed`;
    case 'G1b':
      return `${read}, but ${writer()} wrote that and then replaced it`;
    case 'internal':
      return `${read}, although it had itself written ${value(expected ?? initial)}`;
    case 'future-read':
      return `${read}, before it wrote that itself`;
    case 'unrepeatable':
      return `${read}, although it had read it as ${value(expected ?? initial)}`;
  }
}
