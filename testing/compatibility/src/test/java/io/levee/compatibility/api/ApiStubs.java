package io.levee.compatibility.api;

import io.levee.compatibility.Archives;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.NotFoundException;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;

/** Reduces compiled classes to their public and protected signatures. */
final class ApiStubs {
  /** Types in other packages are public only so that Levee's own packages can share them. */
  static final Set<String> API_PACKAGES =
      Set.of(
          "io.levee.activemq",
          "io.levee.dtx",
          "io.levee.dtx.narayana",
          "io.levee.engine",
          "io.levee.leveldb",
          "io.levee.leveldb.archive",
          "io.levee.leveldb.cluster",
          "io.levee.leveldb.engine",
          "io.levee.micrometer",
          "io.levee.narayana",
          "io.levee.shell",
          "io.levee.spring",
          "io.levee.store",
          "io.levee.store.cluster",
          "io.levee.store.topic",
          "io.levee.testkit");

  private static final Set<String> KEPT_ATTRIBUTES =
      Set.of("Signature", "Exceptions", "InnerClasses");

  private ApiStubs() {}

  /** Writes the stubs of the build on the class path to the jar named by the argument. */
  public static void main(String[] args) throws Exception {
    write(classPath(), Path.of(args[0]));
  }

  static List<Path> classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(Files::exists)
        .toList();
  }

  static void write(List<Path> classPath, Path jar) throws Exception {
    ClassPool pool = new ClassPool();
    Set<String> names = new TreeSet<>();
    for (Path entry : classPath) {
      pool.appendClassPath(entry.toString());
      names.addAll(classesInApiPackages(entry));
    }
    pool.appendSystemPath();
    Map<String, byte[]> stubs = new TreeMap<>();
    for (String name : names) {
      if (isVisible(pool.get(name))) {
        stubs.put(name.replace('.', '/') + ".class", stub(pool.get(name)));
      }
    }
    Archives.create(jar, stubs);
  }

  private static List<String> classesInApiPackages(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      try (FileSystem jar = FileSystems.newFileSystem(root)) {
        return classesInApiPackages(jar.getPath("/"));
      }
    }
    List<String> names = new ArrayList<>();
    for (String name : API_PACKAGES) {
      Path folder = root.resolve(name.replace('.', '/'));
      if (Files.isDirectory(folder)) {
        try (var files = Files.newDirectoryStream(folder, "*.class")) {
          files.forEach(
              file -> names.add(name + "." + file.getFileName().toString().replace(".class", "")));
        }
      }
    }
    return names;
  }

  private static boolean isVisible(CtClass type) throws NotFoundException {
    boolean internal =
        type.getName().startsWith("io.levee.") && !API_PACKAGES.contains(type.getPackageName());
    return !internal
        && isVisible(type.getModifiers())
        && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()));
  }

  private static boolean isVisible(int flags) {
    return (flags & (AccessFlag.PUBLIC | AccessFlag.PROTECTED)) != 0
        && (flags & AccessFlag.SYNTHETIC) == 0;
  }

  private static byte[] stub(CtClass type) throws Exception {
    CtClass parent = type.getSuperclass();
    while (!isVisible(parent)) {
      parent = parent.getSuperclass();
    }
    ClassFile stub = new ClassFile(type.isInterface(), type.getName(), parent.getName());
    stub.setAccessFlags(type.getClassFile().getAccessFlags());
    signatures(type.getClassFile().getAttributes(), stub).forEach(stub::addAttribute);
    addMembers(type, stub, new TreeSet<>());
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    stub.write(new DataOutputStream(bytes));
    return bytes.toByteArray();
  }

  /** Inlines hidden supertypes: their members are API, and their names are not. */
  private static void addMembers(CtClass type, ClassFile stub, Set<String> seen) throws Exception {
    boolean inherited = !type.getName().equals(stub.getName());
    for (MethodInfo method : type.getClassFile().getMethods()) {
      if (isVisible(method.getAccessFlags())
          && !(inherited && method.isConstructor())
          && seen.add(method.getName() + method.getDescriptor())) {
        MethodInfo copy =
            new MethodInfo(stub.getConstPool(), method.getName(), method.getDescriptor());
        copy.setAccessFlags(method.getAccessFlags());
        signatures(method.getAttributes(), stub).forEach(copy::addAttribute);
        stub.addMethod(copy);
      }
    }
    for (FieldInfo field : type.getClassFile().getFields()) {
      if (isVisible(field.getAccessFlags()) && seen.add(field.getName())) {
        FieldInfo copy = new FieldInfo(stub.getConstPool(), field.getName(), field.getDescriptor());
        copy.setAccessFlags(field.getAccessFlags());
        signatures(field.getAttributes(), stub).forEach(copy::addAttribute);
        stub.addField(copy);
      }
    }
    if (!isVisible(type.getSuperclass())) {
      addMembers(type.getSuperclass(), stub, seen);
    }
    for (CtClass implemented : type.getInterfaces()) {
      if (!isVisible(implemented)) {
        addMembers(implemented, stub, seen);
      } else if (seen.add(implemented.getName())) {
        stub.addInterface(implemented.getName());
      }
    }
  }

  private static Stream<AttributeInfo> signatures(List<AttributeInfo> attributes, ClassFile stub) {
    return attributes.stream()
        .filter(attribute -> KEPT_ATTRIBUTES.contains(attribute.getName()))
        .map(attribute -> attribute.copy(stub.getConstPool(), null));
  }
}
