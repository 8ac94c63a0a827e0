/* No leak detection: these programs do one job and exit without freeing their memory. */
const char *__asan_default_options(void)
{
	return "detect_leaks=0";
}
