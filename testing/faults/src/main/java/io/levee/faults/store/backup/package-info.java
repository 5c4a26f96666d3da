/** The campaign {@code backup}: restores backups that were taken under load. */
package io.levee.faults.store.backup;
