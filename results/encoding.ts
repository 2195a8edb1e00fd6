/** The character encoding of a text file. */
export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32';

/**
 * Detects the encoding from a file's first bytes: by the byte order mark, or by the zero bytes
 * beside the ASCII characters with which every history starts. PowerShell and Notepad write UTF-16.
 */
export function detectEncoding(bytes: Uint8Array): Encoding {
  const [first = 1, second = 1, third = 1, fourth = 1] = bytes;
  const beginsWith = (...wanted: readonly number[]): boolean =>
    wanted.every((byte, at) => bytes[at] === byte);
  if (beginsWith(0xff, 0xfe, 0, 0) || beginsWith(0, 0, 0xfe, 0xff)) return 'utf-32';
  if (beginsWith(0xff, 0xfe)) return 'utf-16le';
  if (beginsWith(0xfe, 0xff)) return 'utf-16be';
  if (first !== 0 && second === 0 && third !== 0 && fourth === 0) return 'utf-16le';
  if (first === 0 && second !== 0 && third === 0 && fourth !== 0) return 'utf-16be';
  return 'utf-8';
}

/** Magic bytes of the archive formats that dtest does not decompress. */
const archiveFormats = [
  { name: 'a zip archive', program: 'unzip', magic: [0x50, 0x4b, 0x03, 0x04] },
  { name: 'compressed with xz', program: 'xz -d', magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a] },
  { name: 'compressed with bzip2', program: 'bzip2 -d', magic: [0x42, 0x5a, 0x68] },
  { name: 'a 7z archive', program: '7z x', magic: [0x37, 0x7a, 0xbc, 0xaf] },
];

/**
 * Detects an unsupported archive format and the program that extracts it. Returns null for other
 * files.
 */
export function detectArchive(bytes: Uint8Array): (typeof archiveFormats)[number] | null {
  return archiveFormats.find(({ magic }) => magic.every((byte, at) => bytes[at] === byte)) ?? null;
}
