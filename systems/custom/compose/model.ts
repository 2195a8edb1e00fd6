import { ComposeError } from './compose-error.ts';

/**
 * A Compose project in the canonical form that `docker compose config` prints: merged, interpolated,
 * in the long syntax, and with absolute paths.
 */
export interface ComposeModel {
  readonly name: string;
  readonly services: Readonly<Record<string, ServiceModel>>;
  /** Compose 5.8 runs these on a schedule, and dtest does not. */
  readonly jobs?: Mapping;
  readonly volumes: Readonly<Record<string, Mapping | null>>;
  readonly networks: Readonly<Record<string, Mapping | null>>;
  readonly secrets: Readonly<Record<string, FileDefinition | null>>;
  readonly configs: Readonly<Record<string, FileDefinition | null>>;
}

/** A YAML mapping whose keys have not been interpreted. */
export type Mapping = Readonly<Record<string, unknown>>;

/** The keys of a service that dtest reads. It may have others. */
export interface ServiceModel extends Mapping {
  readonly image?: string;
  readonly build?: BuildModel;
  readonly platform?: string;
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  /** With those of `env_file`. Null stands for a variable that is not set. */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly expose?: readonly string[];
  readonly ports?: readonly PortModel[];
  readonly volumes?: readonly VolumeModel[];
  readonly tmpfs?: readonly string[];
  readonly secrets?: readonly FileReference[];
  readonly configs?: readonly FileReference[];
  readonly user?: string;
  readonly working_dir?: string;
  readonly healthcheck?: HealthCheckModel;
  readonly depends_on?: Readonly<Record<string, DependencyModel>>;
  readonly links?: readonly string[];
  readonly hostname?: string;
  readonly container_name?: string;
  readonly networks?: Readonly<Record<string, ServiceNetworkModel | null>>;
  /** Entries of the form `host=address`. Early releases of Compose 2 print a mapping. */
  readonly extra_hosts?: readonly string[] | Readonly<Record<string, string>>;
  readonly cap_add?: readonly string[];
  readonly restart?: string;
  readonly ulimits?: Readonly<Record<string, unknown>>;
  readonly stop_signal?: string;
  readonly init?: boolean;
  readonly scale?: number;
  readonly deploy?: {
    readonly replicas?: number;
    readonly restart_policy?: {
      readonly condition?: string;
      readonly max_attempts?: number;
    };
  };
}

/** An entry of a service's `networks`. */
export interface ServiceNetworkModel {
  readonly aliases?: readonly string[];
  readonly ipv4_address?: string;
}

/** The `build` section of a service. */
export interface BuildModel extends Mapping {
  readonly context?: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly args?: Readonly<Record<string, string | null>>;
  readonly target?: string;
}

/** An entry of `ports`. */
export interface PortModel {
  readonly target: number;
  readonly published?: number | string;
  readonly host_ip?: string;
  readonly protocol?: string;
}

/** An entry of a service's `volumes`. */
export interface VolumeModel extends Mapping {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly bind?: { readonly selinux?: string; readonly propagation?: string };
}

/** An entry of a service's `secrets` or `configs`. */
export interface FileReference extends Mapping {
  readonly source: string;
  readonly target?: string;
}

/** An entry of the top-level `secrets` or `configs`. */
export interface FileDefinition extends Mapping {
  readonly file?: string;
}

/** The `healthcheck` section of a service. */
export interface HealthCheckModel extends Mapping {
  readonly test?: readonly string[];
  readonly interval?: string;
  readonly timeout?: string;
  readonly start_period?: string;
  readonly retries?: number;
  readonly disable?: boolean;
}

/** An entry of `depends_on`. */
export interface DependencyModel {
  readonly condition?: 'service_started' | 'service_healthy' | 'service_completed_successfully';
  readonly required?: boolean;
}

/** Tells a YAML mapping from a sequence or a scalar. */
export function isMapping(value: unknown): value is Mapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Transforms the values of a mapping. */
export function mapValues<From, To>(
  mapping: Readonly<Record<string, From>>,
  transform: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(
    Object.entries(mapping).map(([key, value]) => [key, transform(value, key)]),
  );
}

/** Runs `work`, and prefixes the message of its error with where in the project it happened. */
export function withLocation<Result>(location: string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    const message = cause instanceof Error ? cause.message : String(cause);
    throw new ComposeError(`${location}: ${message}`, { cause });
  }
}
