package io.levee.faults.system;

import java.util.zip.CRC32C;

/** Stands for a body in events, so that the parent can compare bodies without receiving them. */
public final class Fingerprint {

  private Fingerprint() {}

  public static String of(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return bytes.length + ":" + Long.toHexString(crc.getValue());
  }
}
