import { store } from '/store.js';

const system = matchMedia('(prefers-color-scheme: dark)');
const ofSystem = () => (system.matches ? 'dark' : 'light');

export const theme = store();

function apply() {
  document.documentElement.dataset.theme = localStorage.getItem('theme') ?? ofSystem();
  theme.set(document.documentElement.dataset.theme);
}

/** A switch back to the theme of the system follows the system again. */
export function switchTheme() {
  const next = theme.get() === 'dark' ? 'light' : 'dark';
  if (next === ofSystem()) localStorage.removeItem('theme');
  else localStorage.setItem('theme', next);
  apply();
}

system.addEventListener('change', apply);
apply();
