/** The commands that create, verify and restore backups. */
@Internal
package io.levee.cli.backup;

import io.levee.store.Internal;
