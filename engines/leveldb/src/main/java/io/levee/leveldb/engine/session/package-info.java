/**
 * The channel between a command and a running store: request files in its directory, which carry
 * snapshots and edits. Start at {@code SessionServer} and {@code RemoteSession}. {@code
 * OpenedSnapshot} reads a running store, or a backup, as an engine.
 */
@Internal
package io.levee.leveldb.engine.session;

import io.levee.store.Internal;
