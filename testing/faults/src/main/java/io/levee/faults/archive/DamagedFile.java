package io.levee.faults.archive;

import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** Damage to a commit file, or to the manifest or a piece of a base. */
public final class DamagedFile {

  /** {@code named} is the file itself or, for a piece, its manifest: FIRST-LAST-TIME-LINK.KIND. */
  private record Target(String kind, Path file, Path named) {}

  private final Target target;
  private final Damage damage;
  private final Optional<String> fingerprint;

  private DamagedFile(Target target, Damage damage) throws IOException {
    this.target = target;
    this.damage = damage;
    this.fingerprint = fingerprint();
  }

  /** Skips the bases in {@code damagedBases}, because verify names one file of each base. */
  static DamagedFile create(
      Path archive, Set<Path> damagedBases, boolean flip, SplittableRandom random)
      throws IOException {
    List<Target> targets = targets(archive);
    targets.removeIf(target -> damagedBases.contains(target.named()));
    Target target =
        Damage.pick(targets, Target::kind, kind -> kind.equals("commits") ? 4 : 1, random);
    Path file = archive.relativize(target.file());
    Damage deletion = Damage.deletion(file);
    Damage damage =
        random.nextInt(5) == 0 ? deletion : Damage.draw(archive, file, random).orElse(deletion);
    if (flip) {
      int offset = random.nextInt(Math.toIntExact(Files.size(target.file())));
      damage = new Damage(Damage.Operation.FLIP, file, offset, 1, random.nextInt(8));
    }
    damage.applyTo(archive);
    damagedBases.add(target.named());
    return new DamagedFile(target, damage);
  }

  private static List<Target> targets(Path archive) throws IOException {
    List<Target> targets = new ArrayList<>();
    for (Path relative : Directories.list(archive)) {
      Path file = archive.resolve(relative);
      if (file.toString().endsWith(".commits")) {
        targets.add(new Target("commits", file, file));
      } else if (file.toString().endsWith(".base")) {
        targets.add(new Target("manifest", file, file));
        for (Path piece : Directories.children(file.resolveSibling("base-" + field(file, 0)))) {
          targets.add(new Target("piece", piece, file));
        }
      }
    }
    return targets;
  }

  private static String field(Path file, int index) {
    return file.getFileName().toString().split("-", -1)[index];
  }

  public Path path() {
    return target.file();
  }

  /** The last commit of the file, or the first one that its base can restore. */
  long commit() {
    return Long.parseLong(field(target.named(), 1));
  }

  /** False once the file is deleted, or replaced by the writer. */
  boolean isStillThere() throws IOException {
    return fingerprint.isPresent() && fingerprint.equals(fingerprint());
  }

  /** Of the deleted files, only a piece is named by another file. */
  public boolean isEvident() throws IOException {
    return fingerprint.equals(fingerprint()) && Files.exists(target.named());
  }

  private Optional<String> fingerprint() throws IOException {
    try {
      return Optional.of(Directories.fingerprint(target.file()));
    } catch (NoSuchFileException deleted) {
      return Optional.empty();
    }
  }

  /** Returns the name under which the damage is counted. */
  public String label() {
    return damage.operation().name().toLowerCase(Locale.ROOT) + "-" + target.kind();
  }

  @Override
  public String toString() {
    return damage.toString();
  }
}
