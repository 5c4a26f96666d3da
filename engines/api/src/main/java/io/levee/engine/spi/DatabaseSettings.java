package io.levee.engine.spi;

import java.nio.file.Path;

/** The tuning options of a {@link Database}, and the directory for its unpacked native library. */
public record DatabaseSettings(
    long writeBufferBytes,
    long blockCacheBytes,
    int maxOpenFiles,
    int blockBytes,
    boolean snappy,
    Path nativeDirectory) {}
