import { useLayoutEffect, useState } from '/lib/preact.js';

/** A value outside of the components. use() returns it and renders again when it changes. */
export function store(value) {
  const listeners = new Set();
  return {
    get: () => value,
    set(next) {
      value = next;
      listeners.forEach((listener) => listener(next));
    },
    use() {
      const [, update] = useState(value);
      useLayoutEffect(() => {
        listeners.add(update);
        return () => listeners.delete(update);
      }, []);
      return value;
    },
  };
}
