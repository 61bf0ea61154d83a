import { html } from '/lib/preact.js';
import { percent, useWidth } from '/ui.js';

/**
 * Divides a rectangle among items in descending order of `weight`, into tiles that are close to
 * squares (Bruls, Huizing and van Wijk, "Squarified Treemaps").
 */
function squarify(items, { left, top, width, height }) {
  if (!items.length) return [];
  const sum = (some) => some.reduce((total, item) => total + item.weight, 0);
  const scale = (width * height) / sum(items);
  const side = Math.min(width, height);
  const thickness = (row) => (sum(row) * scale) / side;
  const worst = (row) => Math.max(...row.map((item) => {
    const ratio = (item.weight * scale) / thickness(row) ** 2;
    return Math.max(ratio, 1 / ratio);
  }));
  let length = 1;
  while (length < items.length
    && worst(items.slice(0, length + 1)) <= worst(items.slice(0, length))) {
    length++;
  }
  const row = items.slice(0, length);
  const thick = thickness(row);
  const wide = width >= height;
  const tiles = row.map((item, i) => {
    const offset = (sum(row.slice(0, i)) * scale) / thick;
    const long = (item.weight * scale) / thick;
    return wide
      ? { item, box: { left, top: top + offset, width: thick, height: long } }
      : { item, box: { left: left + offset, top, width: long, height: thick } };
  });
  const rest = wide
    ? { left: left + thick, top, width: width - thick, height }
    : { left, top: top + thick, width, height: height - thick };
  return [...tiles, ...squarify(items.slice(length), rest)];
}

/**
 * An item has a `weight`, a `name`, a shorter `label`, a `detail`, a `hue`, the `hatched` share,
 * and perhaps a `link`.
 * The table beside it has the same links for keyboards and screen readers.
 */
export function Treemap({ items }) {
  const HEIGHT = 340;
  const [ref, width] = useWidth();
  const sorted = items.filter((item) => item.weight > 0).sort((a, b) => b.weight - a.weight);
  const tiles = width ? squarify(sorted, { left: 0, top: 0, width, height: HEIGHT }) : [];
  return html`
    <div class="treemap" ref=${ref} style=${{ height: HEIGHT }} aria-hidden="true">
      ${tiles.map(({ item, box }) => html`
        <a href=${item.link} tabindex="-1" title="${item.name}: ${item.detail}"
            class=${item.hue == null ? 'rest' : ''} style=${{ ...box, '--hue': item.hue ?? 0 }}>
          <i style=${{ height: percent(item.hatched) }} />
          ${box.width > 56 && box.height > 26
            && html`<b class="mono"><bdi dir="ltr">${item.label}</bdi></b>`}
          ${box.width > 56 && box.height > 46 && html`<small>${item.detail}</small>`}
        </a>`)}
    </div>`;
}
