/** How a node introduces itself to another node in ApiVersions (KIP-511). Odradek's client reports a real version. */
import type { ApiVersionsRequest } from './generated/api-versions.ts';

/** The name of Odradek's nodes and client. It is not configurable: brokers reject most characters that a client id may have. */
export const SOFTWARE_NAME = 'odradek';

export const NODE_SOFTWARE: ApiVersionsRequest = {
  clientSoftwareName: SOFTWARE_NAME,
  clientSoftwareVersion: '0',
  clusterId: null,
  nodeId: -1,
};

export function isOwnSoftware(software: Pick<ApiVersionsRequest, 'clientSoftwareName'>): boolean {
  return software.clientSoftwareName === SOFTWARE_NAME;
}

export function isNodeSoftware(
  software: Pick<ApiVersionsRequest, 'clientSoftwareName' | 'clientSoftwareVersion'>,
): boolean {
  return (
    software.clientSoftwareName === NODE_SOFTWARE.clientSoftwareName &&
    software.clientSoftwareVersion === NODE_SOFTWARE.clientSoftwareVersion
  );
}
