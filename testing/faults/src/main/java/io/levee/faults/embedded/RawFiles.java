package io.levee.faults.embedded;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Finds every copy of a client's records in the files of an undamaged store. It follows {@code
 * docs/internals/storage-format.md} and shares no code with the product. What a crash left
 * incomplete is ignored.
 */
final class RawFiles {

  /** The files that hold or describe data, and how often damage hits each kind. */
  enum Kind {
    SEGMENT("segment-\\d+", 4),
    SPARE("levee\\.spare\\.\\d+", 1),
    TABLE("\\d+\\.sst", 4),
    INDEX_LOG("\\d+\\.log", 3),
    MANIFEST("MANIFEST-\\d+", 1),
    MARKER("CURRENT|levee\\.tail|levee\\.closed", 1);

    final int weight;
    private final Pattern names;

    Kind(String names, int weight) {
      this.names = Pattern.compile(names);
      this.weight = weight;
    }

    boolean matches(String file) {
      return names.matcher(file).matches();
    }
  }

  /** The families of messages, chunks, delayed jobs, branches and items. */
  private static final Set<Integer> FAMILIES =
      Set.of(0x20, 0x21, 0x28, 0x40, 0x42, 0x43, 0x44, 0x50);

  private static final int SEGMENT_HEADER_BYTES = 44;
  private static final int RECORD_HEADER_BYTES = 20;
  private static final int LOG_BLOCK_BYTES = 32 << 10;
  private static final int FRAGMENT_HEADER_BYTES = 7;
  private static final int BLOCK_TRAILER_BYTES = 5;
  private static final long LEVELDB_MAGIC = 0xdb4775248b80fb57L;
  private static final long ROCKSDB_MAGIC = 0x88e241b785f4cff7L;
  private static final byte[] NONE = {};

  private final List<Copy> copies = new ArrayList<>();
  private final SortedMap<String, byte[]> files;
  private final Map<String, List<Fragment>> records = new HashMap<>();
  private boolean reusedSegment;
  private boolean tornIndexWrite;

  private RawFiles(SortedMap<String, byte[]> files) {
    this.files = files;
    files.forEach((name, bytes) -> {
      if (Kind.SEGMENT.matches(name) || Kind.SPARE.matches(name)) {
        parseSegment(name, bytes);
      } else if (Kind.INDEX_LOG.matches(name)) {
        parseIndexLog(name, bytes);
      } else if (Kind.TABLE.matches(name)) {
        parseTable(name, bytes);
      }
    });
  }

  static RawFiles parse(Path store) throws IOException {
    return new RawFiles(read(store));
  }

  /** Returns the content of each file of a {@link Kind}. The store may be running. */
  static SortedMap<String, byte[]> read(Path store) throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (String name : names(store)) {
      if (Arrays.stream(Kind.values()).anyMatch(kind -> kind.matches(name))) {
        try {
          files.put(name, Files.readAllBytes(store.resolve(name)));
        } catch (NoSuchFileException freedMeanwhile) {
          files.remove(name);
        }
      }
    }
    return files;
  }

  static List<String> names(Path store) throws IOException {
    return Directories.children(store).stream().map(path -> path.getFileName().toString()).toList();
  }

  List<Copy> copies() {
    return copies;
  }

  List<String> files(Kind kind) {
    return files.keySet().stream().filter(kind::matches).toList();
  }

  byte[] content(String file) {
    return files.get(file);
  }

  /** Returns whether a segment has records of an earlier use of its file after its own. */
  boolean hasReusedSegment() {
    return reusedSegment;
  }

  /** Returns whether a crash has cut off a write to a log or a table of the index. */
  boolean hasTornIndexWrite() {
    return tornIndexWrite;
  }

  /**
   * Returns the start of the damaged records if they end the log and {@code levee.tail} does not
   * cover them. Only a power cut leaves such a tail; see the limits in {@code
   * docs/internals/storage-format.md}.
   */
  Optional<Integer> tornEnd(Damage damage) {
    String file = damage.file().toString();
    List<String> segments = files(Kind.SEGMENT);
    List<Fragment> all = records.getOrDefault(file, List.of());
    if (all.isEmpty()
        || !file.equals(segments.getLast())
        || damage.operation() == Damage.Operation.DELETE) {
      return Optional.empty();
    }
    Fragment last = all.getLast();
    ByteBuffer tail = ByteBuffer.wrap(files.get("levee.tail"));
    boolean sameSegment = tail.getLong(8) == ByteBuffer.wrap(content(file)).getLong(16);
    long covered = sameSegment ? tail.getLong(16) : 0;
    return all.stream()
        .filter(record -> record.start >= covered && record.end > damage.offset())
        .filter(record -> damage.offset() + damage.length() > last.start)
        .findFirst()
        .map(Fragment::start);
  }

  private void parseSegment(String file, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int at = SEGMENT_HEADER_BYTES;
    while (at + RECORD_HEADER_BYTES <= bytes.length) {
      int start = at + RECORD_HEADER_BYTES;
      int length = in.getInt(at + 8);
      if (in.getInt(at + 16) != saltedChecksum(bytes, at, at, 16)) {
        reusedSegment |= Kind.SEGMENT.matches(file) && in.getLong(at) != 0;
        return;
      }
      if (length < 0) { // the end mark
        at = start;
        continue;
      }
      int end = start + length + 4;
      if (end > bytes.length || in.getInt(end - 4) != saltedChecksum(bytes, at, start, length)) {
        return;
      }
      records.computeIfAbsent(file, name -> new ArrayList<>()).add(new Fragment(at, end));
      ByteBuffer operations = ByteBuffer.wrap(bytes, start, length);
      while (operations.hasRemaining()) {
        int operationStart = operations.position();
        byte type = operations.get();
        byte[] key = sized(operations);
        if (type == 'D') {
          add(file, at, end, key, Copy.Type.DELETION, NONE);
        } else if (type == 'P') {
          add(file, at, end, key, Copy.Type.VALUE, sized(operations));
        } else {
          byte[] value = sized(operations);
          operations.position(operations.position() + 4); // its own checksum
          add(file, operationStart, operations.position(), key, Copy.Type.VALUE, value);
        }
      }
      at = end;
    }
  }

  private static int saltedChecksum(byte[] segment, long record, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(segment, 8, 16); // store id and segment number
    crc.update(ByteBuffer.allocate(8).putLong(record).array());
    crc.update(segment, from, length);
    return (int) crc.getValue();
  }

  private record Fragment(int start, int end) {}

  private void parseIndexLog(String file, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
    ByteArrayOutputStream batch = new ByteArrayOutputStream();
    NavigableMap<Integer, Fragment> fragments = new TreeMap<>();
    int at = 0;
    while (at + FRAGMENT_HEADER_BYTES <= bytes.length) {
      int length = in.getShort(at + 4) & 0xFFFF;
      int end = at + FRAGMENT_HEADER_BYTES + length;
      if (end > bytes.length || in.getInt(at) != maskedChecksum(bytes, at + 6, length + 1)) {
        break;
      }
      fragments.put(batch.size(), new Fragment(at, end));
      batch.write(bytes, at + FRAGMENT_HEADER_BYTES, length);
      if (bytes[at + 6] == 1 || bytes[at + 6] == 4) { // a whole batch, or its last fragment
        parseBatch(file, ByteBuffer.wrap(batch.toByteArray()), fragments);
        batch.reset();
        fragments.clear();
      }
      int left = LOG_BLOCK_BYTES - end % LOG_BLOCK_BYTES;
      at = left < FRAGMENT_HEADER_BYTES ? end + left : end;
    }
    tornIndexWrite |= Damage.usedBytes(bytes) > at || batch.size() > 0;
  }

  /** A value has a seal of its own. A deletion can be recognized only in a whole batch. */
  private void parseBatch(String file, ByteBuffer in, NavigableMap<Integer, Fragment> fragments) {
    in.position(12);
    while (in.hasRemaining()) {
      Map.Entry<Integer, Fragment> first = fragments.floorEntry(in.position());
      boolean deletion = in.get() == 0;
      byte[] key = sized(in);
      if (deletion) {
        int start = fragments.firstEntry().getValue().start;
        add(file, start, fragments.lastEntry().getValue().end, key, Copy.Type.DELETION, NONE);
      } else {
        byte[] value = sized(in);
        int end = fragments.floorEntry(in.position() - 1).getValue().end;
        addIndexValue(file, first.getValue().start, end, key, value);
      }
    }
  }

  private static int maskedChecksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }

  private void parseTable(String file, byte[] bytes) {
    ByteBuffer footer = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
    // LevelDB truncates a table last, which a power cut or an I/O error can undo.
    int length = Damage.usedBytes(bytes);
    long magic = length < 53 ? 0 : footer.getLong(length - 8);
    if (magic != LEVELDB_MAGIC && magic != ROCKSDB_MAGIC) {
      tornIndexWrite = true;
      return;
    }
    footer.position(length - (magic == LEVELDB_MAGIC ? 48 : 52));
    Block.at(footer); // the metaindex
    List<Block> blocks = new ArrayList<>();
    Block index = Block.at(footer);
    if (index.isIntact(bytes)) {
      index.forEach(bytes, (key, handle) -> blocks.add(Block.at(ByteBuffer.wrap(handle))));
    }
    for (Block block : blocks) {
      if (block.isIntact(bytes)) {
        block.forEach(bytes, (key, value) -> addTableEntry(file, block, key, value));
      }
    }
  }

  private void addTableEntry(String file, Block block, byte[] internalKey, byte[] value) {
    byte[] key = Arrays.copyOf(internalKey, internalKey.length - 8);
    int end = block.start + block.length + BLOCK_TRAILER_BYTES;
    if (internalKey[key.length] == 0) {
      add(file, block.start, end, key, Copy.Type.DELETION, NONE);
    } else {
      addIndexValue(file, block.start, end, key, value);
    }
  }

  private record Block(int start, int length) {

    static Block at(ByteBuffer handle) {
      return new Block((int) varint(handle), (int) varint(handle));
    }

    boolean isIntact(byte[] table) {
      int stored = ByteBuffer.wrap(table).order(LITTLE_ENDIAN).getInt(start + length + 1);
      return stored == maskedChecksum(table, start, length + 1);
    }

    void forEach(byte[] table, BiConsumer<byte[], byte[]> visitor) {
      ByteBuffer in = ByteBuffer.wrap(table, start, length).slice();
      if (table[start + length] == 1) {
        in = ByteBuffer.wrap(Snappy.decompress(in));
      }
      int restarts = in.order(LITTLE_ENDIAN).getInt(in.limit() - 4);
      in.limit(in.limit() - 4 - 4 * restarts);
      byte[] key = NONE;
      while (in.hasRemaining()) {
        int shared = (int) varint(in);
        int unshared = (int) varint(in);
        byte[] value = new byte[(int) varint(in)];
        key = Arrays.copyOf(key, shared + unshared);
        in.get(key, shared, unshared).get(value);
        visitor.accept(key, value);
      }
    }
  }

  private void addIndexValue(String file, int start, int end, byte[] key, byte[] stored) {
    if (stored.length < 2 || stored[0] != (byte) 0xF7) {
      add(file, start, end, key, Copy.Type.VALUE, stored);
    } else if (stored[1] == 0) {
      add(file, start, end, key, Copy.Type.VALUE, Arrays.copyOfRange(stored, 2, stored.length));
    } else {
      add(file, start, end, key, Copy.Type.POINTER, NONE);
    }
  }

  private void add(String file, int start, int end, byte[] key, Copy.Type type, byte[] value) {
    if (FAMILIES.contains(key[0] & 0xFF)) {
      copies.add(new Copy(file, start, end, HexFormat.of().formatHex(key), type, value));
    }
  }

  private static byte[] sized(ByteBuffer in) {
    byte[] bytes = new byte[(int) varint(in)];
    in.get(bytes);
    return bytes;
  }

  static long varint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  /** Decompresses a table block, so that the oracle does not depend on the product's decoder. */
  private static final class Snappy {

    private Snappy() {}

    static byte[] decompress(ByteBuffer in) {
      byte[] out = new byte[(int) RawFiles.varint(in)];
      int at = 0;
      while (in.hasRemaining()) {
        int tag = in.get() & 0xFF;
        int length = (tag >>> 2) + 1;
        if ((tag & 3) == 0) {
          length = length > 60 ? littleEndian(in, length - 60) + 1 : length;
          in.get(out, at, length);
        } else {
          int distance;
          if ((tag & 3) == 1) {
            length = (tag >>> 2 & 7) + 4;
            distance = (tag >>> 5) << 8 | littleEndian(in, 1);
          } else {
            distance = littleEndian(in, (tag & 3) == 2 ? 2 : 4);
          }
          for (int i = at; i < at + length; i++) {
            out[i] = out[i - distance];
          }
        }
        at += length;
      }
      return out;
    }

    private static int littleEndian(ByteBuffer in, int bytes) {
      int value = 0;
      for (int i = 0; i < bytes; i++) {
        value |= (in.get() & 0xFF) << (8 * i);
      }
      return value;
    }
  }
}
