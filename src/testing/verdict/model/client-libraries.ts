/** Recognizes the library behind each client id, so that a fix names that library's settings. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import {
  type ClientLibrary,
  findUnnamedLibrary,
  libraryNamed,
} from '../../../protocol/libraries/known-clients.ts';

const CLIENT_IDS_MAX = 10_000;

export class ClientLibraries {
  /** Null if the library is unknown, or if several share the client id. */
  private readonly byClientId: RecentItems<ClientLibrary | null> = new RecentItems(CLIENT_IDS_MAX);

  onApiVersions(clientId: string, version: number, softwareName: string): void {
    const unnamed = findUnnamedLibrary(version, clientId);
    if (softwareName === '' && unnamed === null) return;
    const library =
      unnamed === null ? libraryNamed(softwareName) : (libraryNamed(clientId) ?? unnamed);
    const known = this.byClientId.find(clientId);
    this.byClientId.put(clientId, known === undefined || known === library ? library : null);
  }

  of(clientId: string): ClientLibrary | null {
    return this.byClientId.find(clientId) ?? libraryNamed(clientId);
  }
}
