// Ranks the most played songs, overall and in each genre, and serves the charts over HTTP. Start any number of
// instances: each one answers every request, and asks the others for the state that it lacks.
//
//   QUERY_TOKEN=secret node music-charts.js localhost:9092 8080
//   curl localhost:8080/charts/all   localhost:8080/charts/jazz   localhost:8080/songs/42
import { createServer } from 'node:http';
import { pathToFileURL } from 'node:url';
import { json, streams, text, topic } from 'odradek/streams';

/** @typedef {{ title: string, artist: string, genre: string }} Song */
/** @typedef {Song & { id: string, plays: number }} RankedSong */

const CHART_SIZE = 5;
/** A song that is skipped sooner does not count as played. */
const PLAY_SECONDS_MIN = 30;

/** @type {import('odradek/streams').Topic<string, Song>} */
export const songs = topic('songs', { key: text, value: json() });
/** @type {import('odradek/streams').Topic<string, { songId: string, seconds: number }>} */
export const plays = topic('plays', { key: text, value: json() });

export const app = streams('music-charts', { onError: 'skip' });

export const rankedSongs = app
  .stream(plays)
  .filter((play) => play.seconds >= PLAY_SECONDS_MIN)
  .groupBy((play) => play.songId, { key: text })
  .count({ name: 'play-counts' })
  .join(app.table(songs), (count, song, id) => ({ id, ...song, plays: count }), {
    name: 'ranked-songs',
  });

/**
 * A chart keeps more songs than it shows, so that a song that is deleted or changes its genre leaves no gap. The bound
 * keeps each changelog record small. A song that has dropped out returns with its next play.
 */
const CANDIDATES_MAX = 10 * CHART_SIZE;

/** @type {(chart: RankedSong[], song: RankedSong) => RankedSong[]} */
const withoutSong = (chart, song) => chart.filter(({ id }) => id !== song.id);
/** @type {(chart: RankedSong[], song: RankedSong) => RankedSong[]} */
const withSong = (chart, song) =>
  [...withoutSong(chart, song), song]
    .sort((a, b) => b.plays - a.plays || (a.id < b.id ? -1 : 1))
    .slice(0, CANDIDATES_MAX);

/** @param {string} name @param {(song: RankedSong) => string} chartOf */
function charts(name, chartOf) {
  // Each update of a song subtracts its old row from its old chart, and adds its new row.
  return rankedSongs
    .groupBy((song) => [chartOf(song), song], { key: text })
    .aggregate(() => [], withSong, withoutSong, { name });
}

export const overall = charts('overall', () => 'all');
export const byGenre = charts('by-genre', (song) => song.genre.toLowerCase());

/**
 * Returns the status and the body for a path.
 *
 * @param {import('odradek/streams').RunningApplication} running @param {string} path
 * @returns {Promise<[number, unknown]>}
 */
async function respond(running, path) {
  const [, resource, id = ''] = path.split('/').map(decodeURIComponent);
  const { state } = running.status();
  switch (resource) {
    case 'charts': {
      const chart = await running
        .query(id === 'all' ? overall : byGenre, { timeout: '5s' })
        .get(id);
      return [200, chart?.slice(0, CHART_SIZE) ?? []];
    }
    case 'songs': {
      const song = await running.query(rankedSongs, { timeout: '5s' }).get(id);
      return song === undefined ? [404, { error: 'the song has not been played' }] : [200, song];
    }
    case 'ready':
      return [state === 'running' || state === 'waiting' ? 200 : 503, running.status()];
    case 'live':
      return [state === 'failed' ? 503 : 200, { state }];
    default:
      return [404, { error: 'unknown path' }];
  }
}

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const [bootstrapServers = 'localhost:9092', port = '8080'] = process.argv.slice(2);
  // In Kubernetes, set POD_IP to the pod's address, so that the other instances can reach this one.
  const host = process.env.POD_IP ?? '127.0.0.1';
  const running = await app.start({
    bootstrapServers,
    exactlyOnce: true,
    standbyReplicas: 1,
    queries: { host, port: 0, token: process.env.QUERY_TOKEN ?? '' },
  });
  const server = createServer(async ({ url = '' }, response) => {
    if (url === '/metrics') return void response.end(running.metrics());
    const [status, body] = await respond(running, url).catch((error) => [
      error instanceof URIError ? 400 : 503,
      { error: error.message },
    ]);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
  server.listen(Number(port), host, () =>
    console.log(`listening on port ${server.address().port}`),
  );
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => running.close({ timeout: '20s' }));
  await running.closed.finally(() => server.close().closeAllConnections());
}
