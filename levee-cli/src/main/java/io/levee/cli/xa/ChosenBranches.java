package io.levee.cli.xa;

import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.option.StoreConverter;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.DtxStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The options that say which branches of which store are meant. */
final class ChosenBranches {

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      index = "0",
      description = "Broker data directory or store directory.")
  private Path directory;

  @Parameters(
      paramLabel = "ID",
      index = "1..*",
      arity = "0..*",
      description = "Branch IDs, as printed by 'levee xa list'.")
  private List<String> names = List.of();

  @Option(names = "--all", description = "Select every branch that this command applies to.")
  private boolean all;

  private final Set<BranchId> ids = new LinkedHashSet<>();

  /** On a running store, {@code --all} would also decide transactions between their two phases. */
  void requireNamed(CommandSpec spec) {
    if (all) {
      throw new ParameterException(
          spec.commandLine(),
          "The store is running, so --all would include healthy transactions that are between"
              + " prepare and commit. Name the branches, as 'levee xa list' prints them");
    }
  }

  /** Where they are. */
  Path directory() {
    return directory;
  }

  /** Either names or all of them, so that a variable that was unset does not mean all. */
  void requireSensible(CommandSpec spec) {
    if (all != names.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "Specify either branch IDs or --all");
    }
    try {
      names.forEach(name -> ids.add(new BranchIdConverter().convert(name)));
    } catch (TypeConversionException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  /** Refuses branches that {@code action} is not for, before anything is done to the others. */
  long count(DtxStore branches, PartIndex index, BranchAction action, Path path) {
    ids.forEach(id -> require(branches, id, path));
    long[] count = {0};
    forEach(
        branches,
        index,
        action,
        branch -> {
          action.requirePossible(branch, index);
          count[0]++;
        });
    return count[0];
  }

  /** Goes through those that {@code action} is for. */
  void forEach(DtxStore branches, PartIndex index, BranchAction action, Consumer<BranchInfo> each) {
    if (!all) {
      ids.forEach(id -> branches.find(id).ifPresent(each));
      return;
    }
    for (Iterator<BranchInfo> pages = new BranchPages(branches); pages.hasNext(); ) {
      BranchInfo branch = pages.next();
      if (action.isFor(branch, index)) {
        each.accept(branch);
      }
    }
  }

  /** The branch of that name, or a refusal. */
  static BranchInfo require(DtxStore branches, BranchId id, Path path) {
    return branches
        .find(id)
        .orElseThrow(() ->
            new StoreException(
                Code.UNKNOWN_BRANCH,
                "No branch %s in %s: it was never prepared there or is already complete."
                        .formatted(id, path)
                    + " Run 'levee xa list' to see the branches."));
  }

  /** Reads the name of a branch as {@code levee xa list} prints it. */
  static final class BranchIdConverter implements ITypeConverter<BranchId> {

    @Override
    public BranchId convert(String text) {
      try {
        return BranchId.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(
            e.getMessage().replaceFirst("\\.$", "") + ". Use an ID printed by 'levee xa list'");
      }
    }
  }
}
