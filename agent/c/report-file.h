#pragma once

/* The library and godwit-crowd both add to this file in the folder of the dump. Files named *.log are not sent. */
#define REPORT_FILE "godwit-report.log"
