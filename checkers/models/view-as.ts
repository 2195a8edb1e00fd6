import type { Model, ModelOperation } from './model.ts';
import type { ObjectName, ObjectView } from './view.ts';

/**
 * Translates an operation, through `model.view`, into an operation on the named standard data type,
 * such as a register. Returns null if the model does not map it to that type.
 */
export function viewAs<Name extends ObjectName>(
  model: Model,
  object: Name,
  operation: ModelOperation,
): Extract<ObjectView, { readonly object: Name }> | null {
  const view = model.view?.(operation) ?? null;
  if (view?.object !== object) return null;
  return view as Extract<ObjectView, { readonly object: Name }>;
}

/**
 * Translates all operations, through `model.view`, into operations on the named standard data type,
 * such as a register. Returns null if the model does not map every one to that type.
 */
export function viewsAs<Name extends ObjectName>(
  model: Model,
  object: Name,
  operations: { readonly length: number; readonly operation: (at: number) => ModelOperation },
): Extract<ObjectView, { readonly object: Name }>[] | null {
  const views: Extract<ObjectView, { readonly object: Name }>[] = [];
  for (let at = 0; at < operations.length; at++) {
    const view = viewAs(model, object, operations.operation(at));
    if (view === null) return null;
    views.push(view);
  }
  return views;
}
