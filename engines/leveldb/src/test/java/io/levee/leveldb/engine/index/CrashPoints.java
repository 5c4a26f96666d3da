package io.levee.leveldb.engine.index;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;

/**
 * Runs an operation on a directory and copies the directory after each rename, deletion and open
 * for writing or syncing. Each copy is what a kill at that point would leave.
 */
public final class CrashPoints extends FileSystemProvider {

  /** Works on the directory through the path that it is given. */
  public interface Operation {
    void run(Path directory) throws IOException;
  }

  /** Runs after a change. */
  public interface Observer {
    void changed() throws IOException;
  }

  private interface Observed extends Path {}

  private final FileSystem fileSystem = new ObservedFileSystem();
  private final Observer observer;

  private CrashPoints(Observer observer) {
    this.observer = observer;
  }

  /** Returns the distinct states in order, as directories under {@code scratch}. */
  public static List<Path> of(Path directory, Path scratch, Operation operation)
      throws IOException {
    Files.createDirectories(scratch);
    List<Path> copies = new ArrayList<>();
    Observer record =
        () -> {
          if (copies.isEmpty()
              || !IndexFixture.contents(copies.getLast())
                  .equals(IndexFixture.contents(directory))) {
            copies.add(IndexFixture.copy(directory, scratch.resolve("point-" + copies.size())));
          }
        };
    operation.run(observed(directory, record));
    record.changed();
    return copies;
  }

  /**
   * A path to {@code directory} that calls {@code observer} at each point. As on NFS, files whose
   * names begin with {@code .nfs} cannot be moved or deleted through it.
   */
  public static Path observed(Path directory, Observer observer) {
    return new CrashPoints(observer).wrap(directory);
  }

  private static Path unlessBusy(Path path) throws IOException {
    if (path.getFileName().toString().startsWith(".nfs")) {
      throw new FileSystemException(path.toString(), null, "Device or resource busy");
    }
    return real(path);
  }

  private Path wrap(Path path) {
    return (Path)
        Proxy.newProxyInstance(
            Observed.class.getClassLoader(),
            new Class<?>[] {Observed.class},
            (proxy, method, args) -> {
              if (method.getName().equals("getFileSystem")) {
                return fileSystem;
              }
              Object[] plain =
                  args == null
                      ? null
                      : Arrays.stream(args).map(a -> a instanceof Path p ? real(p) : a).toArray();
              Object result = method.invoke(path, plain);
              return result instanceof Path other ? wrap(other) : result;
            });
  }

  private static Path real(Path path) {
    return Path.of(path.toString());
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    Files.move(unlessBusy(source), real(target), options);
    observer.changed();
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.delete(unlessBusy(path));
    observer.changed();
  }

  @Override
  public AsynchronousFileChannel newAsynchronousFileChannel(
      Path path, Set<? extends OpenOption> options, ExecutorService pool, FileAttribute<?>... attrs)
      throws IOException {
    AsynchronousFileChannel channel =
        AsynchronousFileChannel.open(real(path), options, pool, attrs);
    observer.changed();
    return channel;
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attrs) throws IOException {
    SeekableByteChannel channel = Files.newByteChannel(real(path), options, attrs);
    observer.changed();
    return channel;
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path path, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(real(path), filter)) {
      stream.forEach(entry -> entries.add(wrap(entry)));
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return entries.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attrs) throws IOException {
    Files.createDirectory(real(path), attrs);
    observer.changed();
  }

  @Override
  public boolean isSameFile(Path path, Path other) throws IOException {
    return Files.isSameFile(real(path), real(other));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    FileSystems.getDefault().provider().checkAccess(real(path), modes);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return Files.readAttributes(real(path), type, options);
  }

  // An operation that starts to use one of the rest fails, and so cannot go unobserved.

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String getScheme() {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> env) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isHidden(Path path) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileStore getFileStore(Path path) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  private final class ObservedFileSystem extends FileSystem {
    @Override
    public FileSystemProvider provider() {
      return CrashPoints.this;
    }

    @Override
    public void close() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOpen() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isReadOnly() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String getSeparator() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(String first, String... more) {
      throw new UnsupportedOperationException();
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
      throw new UnsupportedOperationException();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
      throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
      throw new UnsupportedOperationException();
    }
  }
}
