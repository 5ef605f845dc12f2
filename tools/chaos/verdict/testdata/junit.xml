<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="shoal chaos all" tests="17" failures="3" errors="1" skipped="3" time="60.000" timestamp="2026-12-26T18:00:00">
    <properties><property name="seed" value="1"/></properties>
    <testcase classname="application.chaos" name="The application recovers">
      <system-out>1 wait</system-out>
    </testcase>
    <testcase classname="application.chaos" name="No container dies without a fault">
      <skipped message="never exercised: no real pod was ready"/>
    </testcase>
    <testcase classname="application.chaos" name="Probe http://web/ gap&#60;2s">
      <failure type="probe-1" message="1 violation">all attempts failed for 2.8 s; the limit is 2.0 s
  10.000 s  fault: PauseNode on n3
  10.000 s  the attempt from n1 fails after 2.0 ms: connection refused
  12.750 s  the attempt from n1 fails after 2.0 ms: connection refused
</failure>
    </testcase>
    <testcase classname="shoal.chaos" name="No acknowledged write is lost">
      <system-out>80 acknowledged writes</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="Answers are linearizable">
      <failure type="linearizable" message="2 violations">create chaos/k9 at n3 got 409 AlreadyExists, but no state from revision 70 to 75 explains that
            revision 70: k9 does not exist
  20.806 s  call 105 to n1: delete chaos/k0 if at 68 -&#62; 200 after 4.5 ms, so revision 70 was committed
  21.000 s  call 1200 to n3: create chaos/k9 -&#62; 409 AlreadyExists after 2.0 ms
create chaos/k9 at n3 got 409 AlreadyExists, but no state from revision 70 to 75 explains that
            revision 70: k9 does not exist
  20.806 s  call 105 to n1: delete chaos/k0 if at 68 -&#62; 200 after 4.5 ms, so revision 70 was committed
  21.000 s  call 1201 to n3: create chaos/k9 -&#62; 409 AlreadyExists after 2.0 ms
</failure>
    </testcase>
    <testcase classname="shoal.chaos" name="Watches keep their guarantees">
      <system-out>160 events of 2 watches</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="No lease-bound pod runs twice">
      <skipped message="never exercised: no lease-bound pod was replaced"/>
    </testcase>
    <testcase classname="shoal.chaos" name="No deposed controller commits a write">
      <skipped message="never exercised: no write of a deposed controller reached the log"/>
    </testcase>
    <testcase classname="shoal.chaos" name="Every killed actor returns">
      <system-out>3 kills</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="Dead nodes leave the endpoints">
      <system-out>1 dead node</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="No living node is declared dead">
      <system-out>541 observations</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="Controllers make progress">
      <failure type="controllers-progress" message="1 violation">n2 hosts controller shards although its disk hangs at 36.0 s; no fault began or ended since 30.0 s
  30.000 s  n2 hosts controller shards although its disk hangs
  30.000 s  from now on a majority is healthy, and no fault begins or ends
  30.000 s  fault: hang the disk of n2 for 10s
  36.000 s  n2 hosts controller shards although its disk hangs
</failure>
    </testcase>
    <testcase classname="shoal.chaos" name="Services answer">
      <system-out>240 requests</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="Everything converges">
      <system-out>1 wait, the longest 200 ms</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="Every fault ends on time">
      <system-out>6 faults</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="Nothing dies without a fault">
      <system-out>3 nodes, 0 deaths by faults</system-out>
    </testcase>
    <testcase classname="shoal.chaos" name="The run is conclusive">
      <error type="inconclusive" message="inconclusive">The fault fault-6 (DelayLink on n1) shows no effect
</error>
    </testcase>
  </testsuite>
</testsuites>
