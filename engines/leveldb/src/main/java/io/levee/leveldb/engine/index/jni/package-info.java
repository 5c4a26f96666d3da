/**
 * The binding to LevelDB, and the unpacking and loading of either native library. Start at {@link
 * io.levee.leveldb.engine.index.jni.IndexLibraries}.
 */
@Internal
package io.levee.leveldb.engine.index.jni;

import io.levee.store.Internal;
