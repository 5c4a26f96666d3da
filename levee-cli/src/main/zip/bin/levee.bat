@echo off
rem Runs the levee command. It needs Java 25 or later, and uses the first of JAVACMD, JAVA_HOME and the PATH.
rem LEVEE_JAVA_OPTS holds options for the JVM, such as -Xmx2g.
rem No path is expanded in a block or outside quotes, where a parenthesis or an ampersand in it would be syntax.
setlocal EnableExtensions DisableDelayedExpansion

if "%~1"=="perf" goto perf

set "LEVEE_LIB=%~dp0..\lib"
set "LEVEE_EXTRA="
if exist "%~dp0..\levee\lib" set "LEVEE_LIB=%~dp0..\levee\lib"
if exist "%~dp0..\levee\lib" set "LEVEE_EXTRA=;%~dp0..\lib\extra\*"
if not exist "%LEVEE_LIB%\levee-cli*.jar" goto noJars

rem Names the jars of other versions. Java cannot do it, because it may load the old command.
pushd "%LEVEE_LIB%"
for %%j in (levee-cli*.jar) do set "LEVEE_VERSION=%%~nj"
set "LEVEE_VERSION=%LEVEE_VERSION:levee-cli-=%"
for %%m in (cli shell dtx jms-adapter monitor store-api store-log store-engine store-leveldb store-ratis store-rocksdb) do call :otherVersions %%m
popd

set "LEVEE_JAVA=java"
if defined JAVA_HOME set "LEVEE_JAVA=%JAVA_HOME%\bin\java.exe"
if defined JAVACMD set "LEVEE_JAVA=%JAVACMD%"
rem An older Java refuses this option.
"%LEVEE_JAVA%" -XX:+UseCompactObjectHeaders -version >nul 2>&1
if errorlevel 1 goto noJava

rem timeout fails if the input is not a console.
set "LEVEE_ANSWERS=true"
"%SystemRoot%\System32\timeout.exe" /t 0 >nul 2>&1
if errorlevel 1 set "LEVEE_ANSWERS=false"

rem LEVEE_LIB must come first: on ActiveMQ 5.19, it has the command's own adapter.
rem With the default DNS cache, a node would find a peer at a new address only after 30 s.
"%LEVEE_JAVA%" -Dsun.net.inetaddr.ttl=5 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow %LEVEE_JAVA_OPTS% -Dlevee.answers=%LEVEE_ANSWERS% -cp "%LEVEE_LIB%\*%LEVEE_EXTRA%" io.levee.cli.Main %*
exit /b %ERRORLEVEL%

:otherVersions
for %%j in (levee-%1-*.jar ..\..\lib\extra\levee-%1-*.jar) do if not "%%~nj"=="levee-%1-%LEVEE_VERSION%" echo levee: Warning: the jars have mixed versions. To run %LEVEE_VERSION%, delete "%%~fj". 1>&2
exit /b 0

:perf
echo levee: The benchmarks are not in this zip. Run ./levee perf in Levee's source tree. 1>&2
exit /b 3

:noJars
echo levee: Cannot read levee-cli.jar in "%LEVEE_LIB%". Unpack the whole zip, and leave levee.bat in its bin directory. 1>&2
exit /b 3

:noJava
echo levee: "%LEVEE_JAVA%" was not found or is older than Java 25. Install Java 25 or later, or set JAVA_HOME. 1>&2
exit /b 3
