// The state of the cluster, which the header and the overview share.
import { POLL_MILLIS, get, leaderless, pulse, readSession, reload, session } from '/api.js';
import { plural } from '/format.js';
import { route } from '/route.js';
import { store } from '/store.js';

const POINTS_MAX = 450;

/** Without an answer in this time, the page says that it is out of date. */
const SILENCE_MILLIS_MAX = 30000;

/** The limit of the alert QuorateQuotaNearlyFull. */
export const QUOTA_SHARE_MAX = 0.8;

/** {data} with the whole series of each member; beside an {error}, the data is the last known. */
export const cluster = store({});

/** Appends the new points to the earlier ones. */
function joined(earlier, series) {
  const fresh = series.time.findIndex((time) => time > (earlier.time.at(-1) ?? 0));
  const join = ([name, values]) =>
    [name, earlier[name].concat(fresh < 0 ? [] : values.slice(fresh)).slice(-POINTS_MAX)];
  return Object.fromEntries(Object.entries(series).map(join));
}

async function read(last) {
  const ids = (overview) => overview.members.map((member) => member.id).join();
  const examine = route.get().view === 'overview';
  const data = await get('overview', { since: last?.time, examine },
    AbortSignal.timeout(SILENCE_MILLIS_MAX));
  if (!last) return data;
  if (ids(data) !== ids(last)) return read();
  data.members.forEach((member, i) => {
    member.series = joined(last.members[i].series, member.series);
  });
  return data;
}

/** Polls until the returned function is called. */
export function followCluster() {
  let timer;
  let stopped = false;
  (async function poll() {
    const last = cluster.get().data;
    const next = await read(last).then((data) => ({ data }), (error) => ({ data: last, error }));
    if (stopped) return;
    cluster.set(next);
    if (!next.error) pulse.set({ revision: next.data.revision });
    // Reads that wait for a lost leader are replaced, and so are stale ones once there is a leader.
    if (next.data?.leader ? leaderless.get() : last?.leader) {
      leaderless.set(null);
      reload();
    }
    // The login may have ended, or another window may have changed it.
    const ended = next.data?.problem?.code === 'login' && !session.get().login;
    if (ended || (!next.error && next.data.user !== session.get().user)) readSession();
    timer = setTimeout(poll, POLL_MILLIS);
  })();
  return () => {
    stopped = true;
    clearTimeout(timer);
  };
}

export const nameOf = (id) =>
  cluster.get().data?.members.find((member) => member.id === id)?.name || id;

/** A member that refuses to tell its status is not down. */
export const isDown = (member) => member.reasonCode === 'unavailable';

export const fullest = (data) => data.members.find((member) => member.id === data.fullest);

export const quotaShare = (member) => (member?.quota ? member.counted / member.quota : 0);

/** A tone and a few words for the state of the whole cluster. */
export function health({ data, error }) {
  if (error) return ['bad', 'Disconnected'];
  if (!data) return ['', 'Connecting'];
  const down = data.members.filter(isDown).length;
  if (data.problem?.code === 'login') return ['', 'Login required'];
  if (down === data.members.length) return ['bad', 'Unreachable'];
  if (!data.members.some((member) => member.up)) return ['', 'Status unknown'];
  if (!data.leader) return ['bad', 'No leader'];
  if (data.alarms.length) return ['bad', `Alarm ${data.alarms[0].type}`];
  if (down) return ['warn', `${down} of ${data.members.length} down`];
  const share = quotaShare(fullest(data));
  if (share > QUOTA_SHARE_MAX) return ['warn', `${Math.round(100 * share)}% full`];
  const problems = data.checkup?.findings?.filter((finding) => finding.problem).length;
  return problems ? ['warn', plural(problems, 'problem')] : ['good', 'Healthy'];
}
