/**
 * The files of a backup, and how a snapshot of an engine's entries gets into them from this process
 * or another one. {@link io.levee.leveldb.engine.backup.OpenedSnapshot} reads a backup or a running
 * store as an engine. The same request files carry edits to a running store.
 *
 * <p>This package sees only keys and values, so it works with every index and storage format.
 */
@Internal
package io.levee.leveldb.engine.backup;

import io.levee.store.Internal;
