/**
 * {@code scripts/shared-storage}: takeovers on NFS and SMB. {@code SharedStorageCommand} runs on
 * the machine and boots the labs. In each, {@code TakeoverSeries} injects the faults and starts an
 * {@code OwnerMain} for each owner of the store.
 */
package io.levee.faults.shared;
