@echo off
rem Runs the levee command. It needs Java 17 or later, and uses the first of JAVACMD, JAVA_HOME and the PATH.
rem LEVEE_JAVA_OPTS holds options for the JVM, such as -Xmx2g.
setlocal

if "%~1"=="perf" (
  echo levee: The benchmarks are not in this zip. Run ./levee perf in Levee's source tree. 1>&2
  exit /b 3
)

set "LEVEE_JAVA=java"
if defined JAVA_HOME set "LEVEE_JAVA=%JAVA_HOME%\bin\java.exe"
if defined JAVACMD set "LEVEE_JAVA=%JAVACMD%"

set "LEVEE_CLASSPATH=%~dp0..\lib\*"
if exist "%~dp0..\levee\lib" set "LEVEE_CLASSPATH=%~dp0..\levee\lib\*;%~dp0..\lib\extra\*"

"%LEVEE_JAVA%" --enable-native-access=ALL-UNNAMED %LEVEE_JAVA_OPTS% -cp "%LEVEE_CLASSPATH%" io.levee.cli.Main %*
if %ERRORLEVEL% equ 9009 exit /b 3
exit /b %ERRORLEVEL%
