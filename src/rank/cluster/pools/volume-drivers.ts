/**
 * Says where each storage driver keeps its data. Series and the Kubernetes API share this list.
 *
 * A driver is the name of a CSI driver (https://kubernetes-csi.github.io/docs/drivers.html), or the field of a built-in source in a
 * volume's spec. Any driver that is not listed may keep data on any node, as Ceph, LINSTOR, Longhorn and Portworx can.
 */
import type { Volume } from '../nodes/scheduling.ts';

// cspell:ignore linstor portworx
// cspell:disable
const localDrivers = /topolvm|directpv|hostpath|^local$|^(?:local|zfs)\.csi\.openebs\.io$/i;

const zonalDrivers: ReadonlySet<string> = new Set([
  'awsElasticBlockStore',
  'azureDisk',
  'cinder',
  'gcePersistentDisk',
  'blockvolume.csi.oraclecloud.com',
  'cinder.csi.openstack.org',
  'com.tencent.cloud.csi.cbs',
  'csi.hetzner.cloud',
  'csi.scaleway.com',
  'disk.csi.azure.com',
  'diskplugin.csi.alibabacloud.com',
  'ebs.csi.aws.com',
  'ebs.csi.eks.amazonaws.com',
  'pd.csi.storage.gke.io',
  'vpc.block.csi.ibm.io',
]);

const networkDrivers: ReadonlySet<string> = new Set([
  'azureFile',
  'fc',
  'iscsi',
  'nfs',
  'vsphereVolume',
  'blob.csi.azure.com',
  'block.csi.vultr.com',
  'csi.san.synology.com',
  'csi.trident.netapp.io',
  'csi.vsphere.vmware.com',
  'dobs.csi.digitalocean.com',
  'efs.csi.aws.com',
  'file.csi.azure.com',
  'filestore.csi.storage.gke.io',
  'fsx.csi.aws.com',
  'gcsfuse.csi.storage.gke.io',
  'linodebs.csi.linode.com',
  'nasplugin.csi.alibabacloud.com',
  'nfs.csi.k8s.io',
  's3.csi.aws.com',
  'smb.csi.k8s.io',
]);
// cspell:enable

/** @param offNodeDrivers the drivers of `--review.off-node-drivers`. */
export function kindOfDriver(driver = '', offNodeDrivers: readonly string[] = []): Volume['kind'] {
  if (localDrivers.test(driver)) return 'local';
  if (zonalDrivers.has(driver)) return 'zonal';
  return networkDrivers.has(driver) || offNodeDrivers.includes(driver) ? 'network' : 'unknown';
}
