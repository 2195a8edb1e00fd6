/** The settings of a container that override or extend those of its image. */
export interface Container {
  readonly image: string;
  /** Such as `linux/amd64`. Default: that of the Docker host. */
  readonly platform?: string;
  /** Replaces the image's entry point, and thereby also its command. */
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly user?: string;
  /** The working directory. */
  readonly cwd?: string;
  readonly mounts?: readonly Mount[];
  /** The health check, in Docker's format. */
  readonly healthCheck?: HealthCheck;
  /** How to build `image`. Default: it is pulled. */
  readonly build?: Build;
  /** The Compose service that it is a replica of. */
  readonly service?: string;
  /** The services that must be up before it starts. */
  readonly dependsOn?: readonly Dependency[];
  readonly hostname?: string;
  /** Its DNS names in the cluster's network. */
  readonly aliases?: readonly string[];
  /** Entries of `/etc/hosts`, as `host:address`. */
  readonly extraHosts?: readonly string[];
  /** Directories in memory, as `path` or `path:options`. */
  readonly tmpfs?: readonly string[];
  /** Linux capabilities in addition to Docker's defaults. */
  readonly capabilities?: readonly string[];
  readonly stopSignal?: string;
  /** Whether Docker's init is PID 1, and not the program itself. Default: true. */
  readonly hasInit?: boolean;
  /** When Docker restarts it. For a node, that ends when the cluster is ready. Default: never. */
  readonly restart?: RestartPolicy;
  /** The TCP ports that it is declared to serve. */
  readonly declaredPorts?: readonly number[];
  readonly staticAddress?: StaticAddress;
  /** The limits of its processes, by their names in `ulimit`, such as `nofile`. */
  readonly limits?: Readonly<Record<string, { readonly soft: number; readonly hard: number }>>;
}

/** `maxRetries` is 0 for no limit. */
export type RestartPolicy =
  | { readonly policy: 'always' | 'unless-stopped' }
  | { readonly policy: 'on-failure'; readonly maxRetries: number };

/** An IPv4 address. The cluster's network gets its subnet, which must be the same for all containers. */
export interface StaticAddress {
  readonly address: string;
  readonly subnet: string;
  /** Default: the first address of the subnet. */
  readonly gateway?: string;
}

/** The inputs of `docker build`. */
export interface Build {
  /** An absolute path or a URL. */
  readonly context: string;
  /** Relative to the context. */
  readonly dockerfile: string;
  /** The text of a Dockerfile, which replaces `dockerfile`. */
  readonly inline?: string;
  readonly args: Readonly<Record<string, string>>;
  readonly target?: string;
}

/** A state that all replicas of a service must reach before a container starts. */
export interface Dependency {
  readonly service: string;
  readonly condition: 'started' | 'healthy' | 'completed';
  /** If false, the container also starts when the condition fails. */
  readonly isRequired: boolean;
}

export type Mount = BindMount | VolumeMount;

/** A file or directory of the host. A container never writes to the original: it gets a copy. */
export interface BindMount {
  readonly kind: 'bind';
  /** An absolute path. */
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
  /** Other options of the short syntax, such as `z`. */
  readonly options: readonly string[];
  /** Whether it contains the Compose file, and is therefore source code rather than a node's data. */
  readonly containsProject: boolean;
}

/** A volume that is created for the run. The user's own volume of that name is never used. */
export interface VolumeMount {
  readonly kind: 'volume';
  /** Null for an anonymous volume. */
  readonly name: string | null;
  readonly target: string;
  readonly readOnly: boolean;
}

/** As in Docker, 0 stands for the image's value, or else Docker's default. */
export interface HealthCheck {
  /** Empty for the image's test, and `['NONE']` for no health check. */
  readonly test: readonly string[];
  /** Failures within this time after the start do not count. */
  readonly startPeriodMs: number;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly retries: number;
}

/**
 * A supporting service, such as a database. It is reachable by its name, and is never
 * the target of a fault.
 */
export interface Companion extends Container {
  readonly name: string;
}
