import { encodePayload } from '../../../../../core/wire/frame-payload.ts';
import { maxCachedShapes, maxShapeLength, maxShapes, maxShortLength, tags } from './format.ts';

/** A sequence of field names, as a node in a tree whose edges are names. */
interface Shape {
  readonly children: Map<string, Shape>;
  /** The edge that was taken last, which is usually the one taken next. */
  lastName: string | null;
  lastChild: Shape | null;
  /** The names as JSON, or null until they are needed. */
  definition: string | null;
  /** The message that last defined this shape. The fields below belong to that message. */
  message: number;
  tag: number;
  previous: unknown[];
}

const initialBytes = 256 << 10;

/** Encodes messages in the format of `format.ts`. */
export class MessageEncoder {
  #bytes = Buffer.allocUnsafeSlow(initialBytes);
  #at = 0;
  #root = createShape();
  #cachedShapes = 0;
  #message = 0;
  #shapesInMessage = 0;

  /** Encodes a message. The result does not change if the message does. */
  encode(message: unknown): Uint8Array {
    if (this.#cachedShapes > maxCachedShapes) {
      this.#root = createShape();
      this.#cachedShapes = 0;
    }
    this.#message++;
    this.#shapesInMessage = 0;
    this.#at = 0;
    this.#writeValue(message);
    const encoded = Buffer.allocUnsafe(this.#at);
    this.#bytes.copy(encoded, 0, 0, this.#at);
    if (this.#bytes.length > initialBytes) this.#bytes = Buffer.allocUnsafeSlow(initialBytes);
    return encoded;
  }

  #writeValue(value: unknown): void {
    if (typeof value === 'string') this.#writeString(value);
    else if (typeof value === 'number') this.#writeNumber(value);
    else if (typeof value === 'boolean') this.#writeTag(value ? tags.true : tags.false);
    else if (value === null) this.#writeTag(tags.null);
    else if (value === undefined) this.#writeTag(tags.undefined);
    else if (Array.isArray(value)) this.#writeArray(value);
    else if (Object.getPrototypeOf(value) !== Object.prototype) this.#writeOther(value);
    else this.#writeObject(value as Record<string, unknown>);
  }

  #writeNumber(value: number): void {
    if (value >>> 0 === value) {
      this.#writeHeader(tags.uint32, value);
      return;
    }
    this.#writeTag(tags.float64, 8);
    this.#at = this.#bytes.writeDoubleLE(value, this.#at);
  }

  #writeString(text: string): void {
    if (text.length <= maxShortLength && this.#tryShortString(text)) return;
    // A UTF-16 code unit takes at most three bytes. The length is filled in afterwards.
    this.#writeHeader(tags.string, 0, 3 * text.length);
    const length = this.#bytes.write(text, this.#at);
    this.#bytes.writeUInt32LE(length, this.#at - 4);
    this.#at += length;
  }

  /** Returns false and writes nothing unless the text is ASCII. */
  #tryShortString(text: string): boolean {
    this.#reserve(2 + text.length);
    const bytes = this.#bytes;
    let at = this.#at;
    bytes[at++] = tags.shortString;
    bytes[at++] = text.length;
    for (let index = 0; index < text.length; index++) {
      const code = text.charCodeAt(index);
      if (code >= 0x80) return false;
      bytes[at++] = code;
    }
    this.#at = at;
    return true;
  }

  #writeArray(items: readonly unknown[]): void {
    this.#writeHeader(tags.array, items.length);
    for (const item of items) this.#writeValue(item);
  }

  #writeObject(object: Readonly<Record<string, unknown>>): void {
    const shape = this.#findShape(object);
    if (shape.message === this.#message) {
      this.#writeTag(shape.tag);
    } else if (!this.#tryNewShape(shape, object)) {
      this.#writeOther(object);
      return;
    }
    const { previous } = shape;
    let field = 0;
    for (const name in object) {
      const value = object[name];
      if (typeof value !== 'string' || value.length > maxShortLength) {
        this.#writeValue(value);
      } else if (value === previous[field]) {
        this.#writeTag(tags.repeat);
      } else {
        previous[field] = value;
        this.#writeString(value);
      }
      field++;
    }
  }

  #findShape(object: object): Shape {
    let shape = this.#root;
    for (const name in object) {
      shape = (shape.lastName === name ? shape.lastChild : null) ?? this.#findChild(shape, name);
    }
    return shape;
  }

  #findChild(shape: Shape, name: string): Shape {
    let child = shape.children.get(name);
    if (child === undefined) {
      child = createShape();
      shape.children.set(name, child);
      this.#cachedShapes++;
    }
    shape.lastName = name;
    shape.lastChild = child;
    return child;
  }

  /** Returns false and writes nothing if the format has no room for this shape. */
  #tryNewShape(shape: Shape, object: object): boolean {
    shape.definition ??= JSON.stringify(Object.keys(object));
    if (shape.definition.length > maxShapeLength || this.#shapesInMessage === maxShapes) {
      return false;
    }
    shape.message = this.#message;
    shape.tag = tags.firstShape + this.#shapesInMessage++;
    shape.previous = [];
    this.#writeTag(tags.newShape);
    this.#writeString(shape.definition);
    return true;
  }

  #writeOther(value: unknown): void {
    const payload = encodePayload(value);
    this.#writeHeader(tags.other, payload.length, payload.length);
    this.#bytes.set(payload, this.#at);
    this.#at += payload.length;
  }

  /** Writes a tag and a four-byte number, and reserves room for what follows. */
  #writeHeader(tag: number, number: number, followingBytes = 0): void {
    this.#writeTag(tag, 4 + followingBytes);
    this.#at = this.#bytes.writeUInt32LE(number, this.#at);
  }

  #writeTag(tag: number, followingBytes = 0): void {
    this.#reserve(1 + followingBytes);
    this.#bytes[this.#at++] = tag;
  }

  #reserve(bytes: number): void {
    if (this.#at + bytes <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(2 * this.#at + bytes);
    this.#bytes.copy(larger, 0, 0, this.#at);
    this.#bytes = larger;
  }
}

function createShape(): Shape {
  return {
    children: new Map(),
    lastName: null,
    lastChild: null,
    definition: null,
    message: 0,
    tag: 0,
    previous: [],
  };
}
