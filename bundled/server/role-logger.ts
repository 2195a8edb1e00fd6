import type { RoleInfo } from '../../core/protocol/protocol.ts';
import type { Log } from './log.ts';

/**
 * Returns a function that logs a line if the role, term or leader has changed since its last call.
 */
export function createRoleLogger(getRole: () => RoleInfo, log: Log): () => void {
  let last: RoleInfo | null = null;
  return () => {
    const now = getRole();
    const { role, term, leader } = now;
    if (role === last?.role && term === last.term && leader === last.leader) return;
    last = now;
    log('info', `role is now ${role}`, { role, term, leader: leader ?? null });
  };
}
