package io.levee.leveldb.engine.index.jni;

import java.util.Map;

/**
 * Checks the architecture of a Linux shared library by its ELF header: 0x7F {@code ELF}, and at
 * byte 18 the machine as a little-endian u16.
 *
 * <p>leveldbjni picks the same {@code linux64} library on 64-bit ARM as on x86. Without this check,
 * the user would get a linker error that names neither architecture.
 */
final class ElfMachine {

  private static final Map<String, Integer> BY_ARCHITECTURE =
      Map.of(
          "x86", 3, "i386", 3, "amd64", 62, "x86_64", 62, "arm", 40, "aarch64", 183, "riscv64",
          243);

  private ElfMachine() {}

  /** Whether {@code library} can run on {@code architecture}; true if it is not an ELF file. */
  static boolean suits(byte[] library, String architecture) {
    boolean elf =
        library.length > 20
            && library[0] == 0x7F
            && library[1] == 'E'
            && library[2] == 'L'
            && library[3] == 'F';
    int machine = elf ? (library[18] & 0xFF) | (library[19] & 0xFF) << 8 : 0;
    return !elf || BY_ARCHITECTURE.getOrDefault(architecture, -1) == machine;
  }
}
