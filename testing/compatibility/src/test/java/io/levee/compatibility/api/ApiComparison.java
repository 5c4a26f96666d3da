package io.levee.compatibility.api;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.Modifier;

/** Runs japicmp on two jars of {@link ApiStubs}. */
final class ApiComparison {
  private ApiComparison() {}

  /** Lists the changes that break compiled clients or their sources. */
  static List<String> breaks(Path before, Path after) {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(List.of(before.toString()));
    options.setNewClassPath(List.of(after.toString()));
    return new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(before.toFile(), "before"),
                new JApiCmpArchive(after.toFile(), "after"))
            .stream()
            .filter(type -> type.getOldClass().isPresent())
            .flatMap(type -> breaks(type).stream())
            .toList();
  }

  private static List<String> breaks(JApiClass type) {
    String name = type.getFullyQualifiedName();
    List<String> breaks = new ArrayList<>(describe(name, type));
    breaks.addAll(describe(name, type.getSuperclass()));
    type.getInterfaces().forEach(each -> breaks.addAll(describe(name, each)));
    type.getConstructors().forEach(each -> breaks.addAll(describe(name, each)));
    type.getFields().forEach(each -> breaks.addAll(describe(name + "#" + each.getName(), each)));
    for (var method : type.getMethods()) {
      String member = name + "#" + method.getName();
      breaks.addAll(describe(member, method));
      breaks.addAll(describe(member, method.getReturnType()));
      method.getParameters().forEach(each -> breaks.addAll(describe(member, each)));
    }
    type.getConstructors().stream()
        .flatMap(each -> each.getParameters().stream())
        .forEach(each -> breaks.addAll(describe(name, each)));
    breaks.addAll(inheritedAbstractMethods(type));
    return breaks;
  }

  /** japicmp misses the abstract methods that an interface gains by extending another. */
  private static List<String> inheritedAbstractMethods(JApiClass type) {
    if (!type.getNewClass().isPresent() || !type.getNewClass().get().isInterface()) {
      return List.of();
    }
    CtClass after = type.getNewClass().get();
    List<CtMethod> before = List.of(type.getOldClass().get().getMethods());
    return Stream.of(after.getMethods())
        .filter(method -> Modifier.isAbstract(method.getModifiers()) && !before.contains(method))
        .filter(method -> !method.getDeclaringClass().equals(after))
        .map(method -> after.getName() + "#" + method.getName() + ": ABSTRACT_METHOD_INHERITED")
        .toList();
  }

  private static List<String> describe(String name, JApiCompatibility element) {
    return element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        // Existing implementations override the method, so a new default cannot affect them.
        .filter(
            change -> change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT)
        .map(change -> name + ": " + change.getType())
        .toList();
  }
}
