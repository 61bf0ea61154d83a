import { html, useLayoutEffect, useRef, useState } from '/lib/preact.js';
import uPlot from '/lib/uplot.js';
import { clock } from '/format.js';
import { theme } from '/theme.js';
import { useWidth } from '/ui.js';

const HEIGHT = 116;
const SPAN_SECONDS_MIN = 60;
const STEPS = [15, 30, 60, 120, 180, 300, 600, 1800, 3600, 21600, 86400];
const RECENT_POINTS = 8;
const COLORS = ['#4c84f0', '#1aa890', '#d98b1f', '#a870e0', '#e0628c', '#7f9a2c', '#7d8899'];
const GRID = '#8891a028';

export const Swatch = ({ index }) =>
  html`<i class="swatch" style=${{ background: COLORS[index % COLORS.length] }} />`;

/** Draws a dashed line at each change of the leader. */
function drawMarks(plot, marks) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.strokeStyle = '#8891a0';
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([3, 3]);
  ctx.beginPath();
  for (const time of marks.filter((mark) => mark >= plot.scales.x.min)) {
    const x = plot.valToPos(time, 'x', true);
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
  }
  ctx.stroke();
  ctx.restore();
}

/** The positions of the values between two gaps, through which no line runs. */
function isolated(plot, series) {
  const values = plot.data[series];
  return [...values.keys()]
    .filter((i) => values[i] != null && values[i - 1] == null && values[i + 1] == null);
}

function options({ members, format }, color) {
  const axis = {
    stroke: color, font: '10px system-ui, sans-serif', ticks: { show: false }, gap: 4
  };
  const line = (_, i) => {
    const stroke = COLORS[i % COLORS.length];
    return { stroke, width: 1.5, points: { show: false, filter: isolated, size: 4, fill: stroke } };
  };
  // A label without seconds is shorter.
  const timeSpace = (_, _axis, min, max) => (max - min > 3 * SPAN_SECONDS_MIN ? 36 : 60);
  const times = (_, ticks, _axis, _space, step) =>
    ticks.map((time) => clock(time * 1000).slice(0, step < 60 ? 8 : 5));
  return {
    height: HEIGHT,
    padding: [8, 28, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'overview' } },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - SPAN_SECONDS_MIN), max] },
      y: { range: (_, _min, max) => [0, max > 0 ? max * 1.15 : 1] },
    },
    axes: [
      { ...axis, size: 22, space: timeSpace, incrs: STEPS, grid: { show: false }, values: times },
      {
        ...axis, size: 56, space: 24, grid: { stroke: GRID, width: 1 },
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [{}, ...members.map(line)],
  };
}

/** One line for each member, above the newest values or those under the pointer. */
export function Plot(props) {
  const { title, unit, field, format, members, marks } = props;
  const [box, width] = useWidth();
  const [pointed, setPointed] = useState(null);
  const plot = useRef();
  const latest = useRef();
  latest.current = marks;
  const data = [members[0].series.time, ...members.map((member) => member.series[field])];
  const blank = data.slice(1).every((values) => values.every((value) => value == null));
  const look = [members.length, width, theme.use()];

  useLayoutEffect(() => {
    if (!width) return undefined;
    const hooks = {
      draw: [(self) => drawMarks(self, latest.current)],
      setCursor: [(self) => setPointed(self.cursor.idx)],
    };
    const color = getComputedStyle(box.current).color;
    const made = new uPlot({ ...options(props, color), width, hooks }, data, box.current);
    plot.current = made;
    return () => made.destroy();
  }, look);
  useLayoutEffect(() => plot.current?.setData(data), [members]);

  // A latency has a value only where something happened, and a commit is rarer than a sample.
  const newest = (values) =>
    values.slice(unit === 'p99' ? -RECENT_POINTS : -1).findLast((value) => value != null);
  return html`
    <figure class="card plot ${blank ? 'blank' : ''}">
      <figcaption>
        <h2>${title}</h2>
        <span class="muted">${data[0][pointed] ? clock(data[0][pointed] * 1000) : unit}</span>
      </figcaption>
      <div class="canvas" ref=${box} aria-hidden="true" />
      ${blank && html`<p class="missing">No samples yet</p>`}
      <ul>
        ${members.map((member, i) => html`
          <li>
            <${Swatch} index=${i} /><span class="muted">${member.name}: </span>
            ${format(pointed == null ? newest(data[i + 1]) : data[i + 1][pointed])}
          </li>`)}
      </ul>
    </figure>`;
}
