// Keeps the keyboard's place.
import { useLayoutEffect, useRef } from '/lib/preact.js';

const CONTROLS = 'a[href], button:enabled, input, textarea';

/** The element that has or last had the focus, followed by its ancestors. */
let trail = [];

addEventListener('focusin', (event) => {
  trail = event.composedPath().filter((node) => node instanceof Element);
});

// A focused element that is removed passes the focus to its replacement, or else to its container.
new MutationObserver(() => {
  const [lost] = trail;
  if (!lost || lost.isConnected || document.activeElement !== document.body) return;
  const container = trail.find((element) => element.isConnected);
  const heir = [...container.querySelectorAll(CONTROLS)].find((each) =>
    ['tagName', 'name', 'textContent'].every((field) => each[field] === lost[field]));
  if (!heir && container.tabIndex < 0) container.tabIndex = -1;
  (heir ?? container).focus({ preventScroll: true });
}).observe(document.body, { childList: true, subtree: true });

const controlsOf = (element) => [...element.querySelectorAll('a[href], button:enabled')];

/** Returns the properties that make a table one stop of Tab, with arrow keys within it. */
export function useRovingFocus() {
  const ref = useRef();
  const active = useRef();
  function rove() {
    const controls = controlsOf(ref.current);
    const stop = controls.includes(active.current)
      ? active.current
      : controlsOf(ref.current.tBodies[0])[0] ?? controls[0];
    controls.forEach((each) => {
      each.tabIndex = each === stop ? 0 : -1;
    });
  }
  useLayoutEffect(rove);

  function onKeyDown(event) {
    const rows = [...ref.current.rows].map(controlsOf).filter((row) => row.length);
    const y = rows.findIndex((row) => row.includes(event.target));
    if (y < 0 || event.altKey || event.ctrlKey || event.metaKey) return;
    const x = rows[y].indexOf(event.target);
    const [row, column] = {
      ArrowUp: [y - 1, x], ArrowDown: [y + 1, x], ArrowLeft: [y, x - 1], ArrowRight: [y, x + 1],
      Home: [0, x], End: [rows.length - 1, x],
    }[event.key] ?? [];
    if (!rows[row]) return;
    event.preventDefault();
    active.current = rows[row][Math.max(0, Math.min(column, rows[row].length - 1))];
    rove();
    active.current.focus();
  }
  return { ref, onKeyDown };
}
