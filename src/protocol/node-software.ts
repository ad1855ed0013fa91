/** How a node introduces itself to another node in ApiVersions (KIP-511). Odradek's client reports a real version. */
import type { ApiVersionsRequest } from './generated/api-versions.ts';

export const NODE_SOFTWARE: ApiVersionsRequest = {
  clientSoftwareName: 'odradek',
  clientSoftwareVersion: '0',
  clusterId: null,
  nodeId: -1,
};

export function isNodeSoftware(
  software: Pick<ApiVersionsRequest, 'clientSoftwareName' | 'clientSoftwareVersion'>,
): boolean {
  return (
    software.clientSoftwareName === NODE_SOFTWARE.clientSoftwareName &&
    software.clientSoftwareVersion === NODE_SOFTWARE.clientSoftwareVersion
  );
}
