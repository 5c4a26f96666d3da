package io.levee;

import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import io.levee.store.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The border between the packages that get Javadoc and those marked {@link Internal}. */
final class InternalApiTest {

  private static final JavaClasses LIBRARIES =
      ModuleDirectionTest.LEVEE.that(
          JavaClass.Predicates.resideInAnyPackage(
              "io.levee.leveldb..", "io.levee.activemq..", "io.levee.testkit.."));

  @Test
  void aPackageIsEitherInTheJavadocOrMarkedInternal() throws IOException {
    Set<String> documented =
        Pattern.compile("<include>(io/levee/[a-z/]+)/\\*\\.java</include>")
            .matcher(Files.readString(Path.of("..", "pom.xml")))
            .results()
            .map(include -> include.group(1).replace('/', '.'))
            .collect(toSet());

    assertThat(LIBRARIES)
        .filteredOn(type -> isInInternalPackage(type) == documented.contains(type.getPackageName()))
        .extracting(JavaClass::getPackageName)
        .isEmpty();
  }

  @Test
  void noApiSignatureNamesAnInternalType() {
    List<JavaMember> api =
        LIBRARIES.stream()
            .filter(type -> !isInternal(type) && isVisible(type))
            .flatMap(type -> type.getMembers().stream())
            .filter(m -> m.getModifiers().contains(PUBLIC) || m.getModifiers().contains(PROTECTED))
            .filter(member -> !member.isAnnotatedWith(Internal.class))
            .toList();

    assertThat(api)
        .isNotEmpty()
        .filteredOn(m -> m.getAllInvolvedRawTypes().stream().anyMatch(InternalApiTest::isInternal))
        .isEmpty();
  }

  private static boolean isInternal(JavaClass type) {
    return isInInternalPackage(type)
        || type.isAnnotatedWith(Internal.class)
        || type.getEnclosingClass().filter(InternalApiTest::isInternal).isPresent();
  }

  private static boolean isInInternalPackage(JavaClass type) {
    return type.getPackage().isAnnotatedWith(Internal.class);
  }

  private static boolean isVisible(JavaClass type) {
    return type.getModifiers().contains(PUBLIC)
        && type.getEnclosingClass().map(InternalApiTest::isVisible).orElse(true);
  }
}
