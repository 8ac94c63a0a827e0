/** The rules for labels of nodes, which agents apply to their configuration and schedulers to what is reported. */

const LABEL_KEY = /^[A-Za-z0-9]([A-Za-z0-9._/-]{0,126}[A-Za-z0-9])?$/;
export const MAX_LABEL_VALUE = 253;
export const MAX_NODE_LABELS = 64;
/** Attributes that every node has without being given them. */
export const BUILTIN_ATTRIBUTES = ["node.name", "arch", "kernel", "cgroup"] as const;

export const isLabelKey = (text: string): boolean => LABEL_KEY.test(text) && text !== "__proto__";

/** Returns what is wrong with one label of a node, or undefined. */
const labelFault = (key: string, value: string): string | undefined => {
  if (!isLabelKey(key))
    return `${JSON.stringify(key.slice(0, 64))} is not a valid label name: use letters, digits, ".", "_", "/" and "-"`;
  if ((BUILTIN_ATTRIBUTES as readonly string[]).includes(key))
    return `${key} is a built-in attribute of every node, so no label can have that name`;
  if (value.length > MAX_LABEL_VALUE || value.includes("\0"))
    return `the value of the label ${key} is longer than ${MAX_LABEL_VALUE} characters or contains a NUL`;
  return undefined;
};

/**
 * Separates valid labels from invalid ones. An invalid label in a host's configuration is dropped, and never keeps the
 * host out of the cluster.
 */
export const checkLabels = (labels: {
  readonly [key: string]: string;
}): { readonly valid: Record<string, string>; readonly faults: readonly string[] } => {
  const faults: string[] = [];
  const valid: [string, string][] = [];
  const all = Object.entries(labels);
  for (const [key, value] of all) {
    const fault = labelFault(key, value);
    if (fault !== undefined) faults.push(fault);
    else if (valid.length < MAX_NODE_LABELS) valid.push([key, value]);
  }
  if (all.length - faults.length > MAX_NODE_LABELS)
    faults.push(`${all.length} labels are too many: a node can have ${MAX_NODE_LABELS}`);
  return { valid: Object.fromEntries(valid), faults };
};

/**
 * Constraint keys that no label can have. They match only what an operator has set, never a host's own
 * configuration.
 */
export const ZONE = "node:zone";
export const OPERATOR = "operator:";
export const isConstraintKey = (text: string): boolean =>
  text === ZONE || isLabelKey(text.startsWith(OPERATOR) ? text.slice(OPERATOR.length) : text);
