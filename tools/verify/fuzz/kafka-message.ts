import {
  type Field,
  inVersion,
  isNullable,
  isTagged,
  type Message,
} from "../../../libs/wire/protocol/src/testing/schema";
import type { Bytes } from "./bytes";
import type { FrameRandom } from "./random";

/** The fields of a structure in one version, in wire order. */
interface Plan {
  plain: readonly Field[];
  tagged: readonly Field[];
}

const HOSTILE_LENGTHS = [-2, -1, 0, 1, 2, 127, 128, 1000, 0x7fff, 0x7fff_ffff, -0x8000_0000];
const DEPTH_MAX = 12;

/**
 * Writes random messages in Kafka's wire format according to the schema. Without `damage` every message is valid; with it, some
 * lengths, counts, tags and sizes are wrong, and some arrays have the contents that cost a reader the most per byte.
 */
export class KafkaMessages {
  /** Each length, count or tag is damaged with a chance of 1 in `damage`; 0 for none. */
  damage = 0;
  private readonly plans = new Map<readonly Field[], Plan[]>();

  constructor(
    private readonly out: Bytes,
    public random: FrameRandom,
  ) {}

  write(message: Message, version: number): void {
    this.struct({ message, version, flexible: version >= message.flexibleFrom }, message.fields, 0);
  }

  /** Writes a section of tagged fields: `count` known ones, written by `known`, and some unknown ones. */
  tags(count = 0, known?: () => void): void {
    const { out, random } = this;
    const unknown = random.oneIn(8) ? 1 + random.below(this.isDamaged() ? 300 : 3) : 0;
    out.uvarint(this.length(count + unknown));
    known?.();
    for (let i = 0; i < unknown; i++) {
      // Damaged tags may repeat or be out of order.
      out.uvarint(this.isDamaged() ? random.below(50) : 50_000 + i);
      const size = random.oneIn(2) ? 0 : random.below(6);
      out.uvarint(this.length(size));
      out.fill(size, 1);
    }
  }

  private isDamaged(): boolean {
    return this.damage > 0 && this.random.oneIn(this.damage);
  }

  /** The given length, or a wrong one if damaged. */
  private length(length: number): number {
    if (!this.isDamaged()) return length;
    return this.random.oneIn(2) ? length + this.random.below(5) - 2 : this.random.pick(HOSTILE_LENGTHS);
  }

  private planOf({ message, version }: Version, fields: readonly Field[]): Plan {
    let plans = this.plans.get(fields);
    if (plans === undefined) this.plans.set(fields, (plans = []));
    return (plans[version] ??= planFor(message, version, fields));
  }

  private struct(at: Version, fields: readonly Field[], depth: number): void {
    const { plain, tagged } = this.planOf(at, fields);
    for (const field of plain) this.field(at, field, depth, false);
    if (!at.flexible) return;
    if (tagged.length === 0 && !this.random.oneIn(10)) return this.out.byte(0);
    const chosen = tagged.filter(() => this.random.oneIn(3));
    // Damage: the same field twice.
    if (chosen.length > 0 && this.isDamaged()) chosen.push(chosen[0]!);
    this.tags(chosen.length, () => {
      for (const field of chosen) {
        this.out.uvarint(field.tag!.number);
        const start = this.out.length;
        this.field(at, field, depth, true);
        this.out.sized(start, (size) => this.length(size));
      }
    });
  }

  private field(at: Version, field: Field, depth: number, tagged: boolean): void {
    const { out, random } = this;
    const isNull = isNullable(field, at.version) && random.oneIn(4);
    if (!field.isArray) return this.value(at, field, depth, { isNull, tagged });
    if (isNull) return at.flexible ? out.uvarint(0) : out.int32(-1);
    const many = this.isDamaged() && random.oneIn(8) ? 400 : depth === 0 ? 4 : 3;
    const count = depth >= DEPTH_MAX ? 0 : random.below(many);
    const said = this.length(count);
    if (at.flexible) out.uvarint(said + 1);
    else out.int32(said);
    const element = { ...field, isArray: false, nullable: undefined };
    // Zeros decode as empty strings, arrays and tag sections, which create the most objects per byte.
    if (count > 20 && random.oneIn(2)) return out.fill(count * (1 + random.below(8)), random.below(2));
    for (let i = 0; i < count; i++) this.value(at, element, depth + 1, { isNull: false, tagged: false });
  }

  private value(at: Version, field: Field, depth: number, { isNull, tagged }: { isNull: boolean; tagged: boolean }) {
    const { out, random } = this;
    if (typeof field.type === "object") {
      if (isNullable(field, at.version)) {
        if (tagged) out.uvarint(isNull ? 0 : 1);
        else out.byte(isNull ? 0xff : 1);
        if (isNull) return;
      }
      const { fields } = at.message.structs.get(field.type.struct)!;
      return this.struct(at, fields, depth + 1);
    }
    switch (field.type) {
      case "bool":
      case "int8":
        return out.byte(random.below(3));
      case "int16":
      case "uint16":
        return out.int16(random.uint32());
      case "int32":
      case "uint32":
        return out.int32(random.uint32());
      case "int64":
        // Values beyond 2^53 are refused, so valid messages stay below.
        out.int32(this.isDamaged() ? random.uint32() : random.below(0x10_0000));
        return out.int32(random.uint32());
      case "hash64":
      case "float64":
        out.int32(random.uint32());
        return out.int32(random.uint32());
      case "uuid":
        if (random.oneIn(3)) return out.fill(16, 0);
        for (let i = 0; i < 4; i++) out.int32(random.uint32());
        return;
      case "string": {
        if (isNull) return at.flexible ? out.uvarint(0) : out.int16(-1);
        const size = random.oneIn(12) ? random.below(200) : random.below(9);
        const said = this.length(size);
        if (at.flexible) out.uvarint(said + 1);
        else out.int16(said);
        return out.fill(size, random.oneIn(20) ? random.below(256) : 97 + random.below(26));
      }
      default: {
        if (isNull) return at.flexible ? out.uvarint(0) : out.int32(-1);
        const size = random.below(12);
        const said = this.length(size);
        if (at.flexible) out.uvarint(said + 1);
        else out.int32(said);
        return out.fill(size, random.below(256));
      }
    }
  }
}

interface Version {
  message: Message;
  version: number;
  flexible: boolean;
}

function planFor(message: Message, version: number, fields: readonly Field[]): Plan {
  const present = fields.filter((field) => inVersion(field, version));
  return {
    plain: present.filter((field) => !isTagged(field, message, version)),
    tagged: present.filter((field) => isTagged(field, message, version)).sort((a, b) => a.tag!.number - b.tag!.number),
  };
}
